package dev.gramme.http.rest.kv;

import dev.gramme.http.AuditLog;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.Chunks;
import dev.gramme.http.Client;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.ProblemException;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestBody;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.rest.RequestOptionsParser;
import dev.gramme.http.rest.ReservingCoordinator;
import dev.gramme.model.access.Right;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Carries out many operations in one request. Each has an answer of its own, as if it had come alone; nothing isolates
 * them from each other or from other clients. But each owner stores the writes of one key's records together.
 */
@Path("/v1/batch")
@Produces(MediaType.WILDCARD)
public class BatchResource {
    static final int MAX_OPERATIONS = 1_000;
    static final int MAX_BYTES = 16 << 20;
    /** An operation may take this much besides its value. */
    private static final int OVERHEAD_BYTES = 64 << 10;
    /** The heap that an operation takes until the batch ends, with its options and an answer without a value. */
    private static final int OPERATION_BYTES = 2 << 10;

    /** So many are not counted, so that clients which send single requests as batches are served under any load. */
    private static final int UNCOUNTED_OPERATIONS = 32;

    /** The values of one key's records. They travel between nodes in one message. */
    private static final int MAX_TOGETHER_BYTES = 8 << 20;

    /** The values in an answer, before they become JSON. */
    private static final int MAX_ANSWER_BYTES = 32 << 20;

    /** The same as JSON. That leaves room for Base64, but not for escapes of six bytes each. */
    private static final int MAX_ANSWER_JSON_BYTES = 48 << 20;
    /**
     * Keys of one batch with operations in flight. With several batches at busy nodes, more of them would take longer
     * than a put waits for a replica, and each such put costs a hint.
     */
    static final int AT_ONCE = 128;
    /** The same for a batch with gets. All values that these find stay in memory until the end. */
    private static final int AT_ONCE_WITH_GETS = 64;

    private final RequestRunner requestRunner;
    private final KvReads reads;
    private final KvWrites writes;
    private final RequestCoordinator coordinator;
    private final IdempotencyKeys idempotencyKeys;
    private final RestLimits limits;
    private final Buckets buckets;
    private final AuditLog auditLog;

    public BatchResource(
            RequestRunner requestRunner,
            KvReads reads,
            KvWrites writes,
            RequestCoordinator coordinator,
            IdempotencyKeys idempotencyKeys,
            RestLimits limits,
            Buckets buckets,
            AuditLog auditLog) {
        this.requestRunner = requestRunner;
        this.reads = reads;
        this.writes = writes;
        this.coordinator = coordinator;
        this.idempotencyKeys = idempotencyKeys;
        this.limits = limits;
        this.buckets = buckets;
        this.auditLog = auditLog;
    }

    @POST
    public Uni<Reply> run(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BATCH, http, () -> {
            Query query = Query.parse(http.request().query());
            query.checkedOptions(buckets);
            String idempotencyKey = http.request().getHeader(IdempotencyKeys.HEADER);
            idempotencyKeys.of(idempotencyKey);
            return RequestBody.read(http, maxBytes(), limits.bodyMillis(), ProblemKind.BATCH_TOO_LARGE)
                    .chain(body -> RequestBody.convert(
                            () -> new Batch(
                                    BatchBody.parse(body, BodyMemory.of(http)::require), query, idempotencyKey, http),
                            body.size(),
                            http))
                    .chain(Batch::run)
                    .map(Batch::answer);
        });
    }

    /** So many that their values, should they all be of the largest size, fit into one answer. */
    private int getsAtOnce() {
        return Math.clamp(MAX_ANSWER_BYTES / Math.max(1, limits.valueBytes()), 1, AT_ONCE_WITH_GETS);
    }

    /** A batch may always hold one value of the largest size, in Base64. */
    private int maxBytes() {
        return (int) Math.clamp(limits.valueBytes() / 3L * 4 + OVERHEAD_BYTES, MAX_BYTES, Integer.MAX_VALUE - 8);
    }

    /**
     * @param options the parameters that hold for each operation
     * @param asJson whether the batch has {@code values=json}
     */
    record Query(String options, boolean asJson) {
        static Query parse(@Nullable String text) {
            RangeParameters given = new RangeParameters(text, Set.of("values"), 0);
            String values = given.text("values");
            if (values != null && !values.equals("json")) {
                throw ProblemKind.BAD_PARAMETER.exception(
                        "in a batch, values must be json or left out, not '" + values + "'");
            }
            return new Query(given.others(), values != null);
        }

        /** @throws ProblemException if no operation could have these options */
        RequestOptions checkedOptions(Buckets buckets) {
            int replicas = buckets.replicas();
            return RequestOptionsParser.parse(options, BucketProperties.defaults("any", replicas), replicas, null);
        }
    }

    /** @param index of the operation in the batch */
    private record Step(int index, BatchOperation operation) {}

    private final class Batch {
        private final BatchBody body;
        private final boolean asJson;
        private final String uri;
        private final @Nullable Client client;
        private final BodyMemory.Share memory;
        private final RequestCoordinator forWrites;
        private final KvWrites batchWrites;
        private final KvReads batchReads;
        private final Chunks[] answers;
        private final Map<Key, List<Step>> steps = new LinkedHashMap<>();
        private final AtomicLong answerBytes = new AtomicLong();
        private final AtomicLong jsonBytes = new AtomicLong();
        private final ReadWindow window = new ReadWindow();
        private volatile boolean isOutOfMemory;
        private boolean hasGets;
        private int inFlight;
        private boolean isBeginning;

        /** @param idempotencyKey of the batch; its operations get keys made from it, unless they have their own */
        Batch(BatchBody body, Query query, @Nullable String idempotencyKey, RoutingContext http) {
            this.body = body;
            this.asJson = query.asJson;
            this.uri = KeyPathFilter.uri(http);
            this.client = Client.of(http);
            this.forWrites = ReservingCoordinator.ofBatch(coordinator, BodyMemory.of(http));
            this.batchWrites = writes.through(forWrites);
            this.answers = new Chunks[body.operations().size()];
            if (idempotencyKey != null) {
                // Refuses the whole batch if the longest of its keys would be too long.
                idempotencyKeys.of(idempotencyKey + '/' + Math.max(0, answers.length - 1));
            }
            Set<String> missingRights = new LinkedHashSet<>();
            for (int i = 0; i < answers.length; i++) {
                try {
                    BatchOperation operation = BatchOperation.parse(
                            body.operations().get(i), query.options, uri, buckets, limits.keyBytes(), client);
                    checkRights(operation);
                    if (idempotencyKey != null) {
                        operation.setIdempotencyKey(idempotencyKey + '/' + i);
                    }
                    hasGets |= operation.kind() == BatchOperation.Kind.GET;
                    steps.computeIfAbsent(operation.request().key(), key -> new ArrayList<>(1))
                            .add(new Step(i, operation));
                } catch (ProblemException e) {
                    answers[i] = Chunks.of(BatchAnswer.of(ProblemReply.of(e.problem(), uri))
                            .toBuffer()
                            .getBytes());
                    if (e.problem().kind() == ProblemKind.RIGHT_MISSING) {
                        missingRights.add(e.problem().detail());
                    }
                }
            }
            this.memory = hasGets ? BodyMemory.of(http).forReads() : BodyMemory.of(http);
            memory.require((long) OPERATION_BYTES * Math.max(0, answers.length - UNCOUNTED_OPERATIONS));
            this.batchReads = reads.through(ReservingCoordinator.ofBatch(coordinator, memory));
            // One line for each permission and bucket, however many operations lack it.
            missingRights.forEach(why -> auditLog.logRefusal(http, ProblemKind.RIGHT_MISSING.status(), why));
        }

        private void checkRights(BatchOperation operation) {
            if (client != null) {
                Key key = operation.request().key();
                if (operation.kind() != BatchOperation.Kind.GET
                        && key.bucket().equals(BackgroundDeletes.RECORDS.bucket())) {
                    // Alone it would wait until most members have confirmed the client's key.
                    throw ProblemKind.RIGHT_MISSING.exception(
                            "records of background deletes can't be written in a batch");
                }
                client.require(
                        operation.kind() == BatchOperation.Kind.GET ? Right.READ : Right.WRITE,
                        key.bucket(),
                        key.name());
                if (operation.isConditional()) {
                    client.require(Right.READ, key.bucket(), key.name());
                }
            }
        }

        /** Operations on one key run in the order given, others at the same time. */
        Uni<Batch> run() {
            Iterator<List<List<Step>>> groups = groups().iterator();
            if (client != null) {
                client.addOperations(answers.length);
            }
            return Uni.createFrom().emitter(emitter -> beginMore(groups, emitter));
        }

        /** Returns the steps of each key. Those of records that are stored together are in the same group. */
        private List<List<List<Step>>> groups() {
            List<List<List<Step>>> groups = new ArrayList<>(steps.size());
            Map<Key, List<List<Step>>> beneath = new LinkedHashMap<>();
            steps.forEach((key, ofKey) -> {
                boolean isWritten =
                        ofKey.stream().anyMatch(step -> step.operation().kind() != BatchOperation.Kind.GET);
                // The owners agree on each record of a strong bucket alone.
                if (key.isRecord() && isWritten && !buckets.isStrong(key.bucket())) {
                    beneath.computeIfAbsent(new Key(key.bucket(), key.name()), first -> new ArrayList<>())
                            .add(ofKey);
                } else {
                    groups.add(List.of(ofKey));
                }
            });
            beneath.values().forEach(this::checkSize);
            groups.addAll(beneath.values());
            return groups;
        }

        private void checkSize(List<List<Step>> records) {
            long bytes = records.stream()
                    .flatMap(List::stream)
                    .mapToLong(step -> step.operation().value().size())
                    .sum();
            if (records.size() > 1 && bytes > MAX_TOGETHER_BYTES) {
                String detail = "the records of one key have " + bytes + " bytes; at most " + MAX_TOGETHER_BYTES
                        + " can be stored together";
                throw ProblemKind.BATCH_TOO_LARGE.failed(detail);
            }
        }

        Reply answer() {
            return body.answer(Arrays.asList(answers));
        }

        /** Begins operations until enough are in flight. Each that ends calls this again. */
        private synchronized void beginMore(Iterator<List<List<Step>>> groups, UniEmitter<? super Batch> emitter) {
            if (isBeginning) {
                return; // An operation that ended at once. The loop below goes on.
            }
            isBeginning = true;
            while (inFlight < (hasGets ? window.size(getsAtOnce()) : AT_ONCE) && groups.hasNext()) {
                List<List<Step>> group = groups.next();
                inFlight += group.size();
                runTogether(group).subscribe().with(ended -> {
                    ended(group.size());
                    beginMore(groups, emitter);
                });
            }
            isBeginning = false;
            if (inFlight == 0) {
                emitter.complete(this);
            }
        }

        private synchronized void ended(int keys) {
            inFlight -= keys;
        }

        private Uni<Void> runTogether(List<List<Step>> group) {
            if (group.size() == 1) {
                return run(group.getFirst(), batchWrites);
            }
            GatheredPuts gathered = new GatheredPuts(forWrites, group.size(), memory);
            KvWrites together = writes.through(gathered);
            return Uni.combine()
                    .all()
                    .unis(group.stream()
                            .map(ofRecord -> run(ofRecord, together).invoke(gathered::recordDone))
                            .toList())
                    .discardItems();
        }

        private Uni<Void> run(List<Step> ofOneKey, KvWrites writes) {
            return ofOneKey.size() == 1
                    ? run(ofOneKey.getFirst(), writes)
                    : Multi.createFrom()
                            .iterable(ofOneKey)
                            .onItem()
                            .transformToUniAndConcatenate(step -> run(step, writes))
                            .onItem()
                            .ignoreAsUni();
        }

        private Uni<Void> run(Step step, KvWrites writes) {
            BatchOperation operation = step.operation();
            return BodyMemory.during(
                            memory,
                            scratch -> start(operation, writes, scratch)
                                    .onItemOrFailure()
                                    .invoke((reply, failure) -> noteSize(reply))
                                    .map(reply -> operation.kind() == BatchOperation.Kind.GET
                                            ? counted(operation, reply, scratch)
                                            : json(operation, reply)))
                    .onFailure(BodyMemory::isExhausted)
                    .invoke(() -> isOutOfMemory = true)
                    .onFailure()
                    .recoverWithItem(failure -> json(operation, ProblemReply.of(failure, uri)))
                    .invoke(answer -> answers[step.index()] = answer)
                    .replaceWithVoid();
        }

        private Chunks json(BatchOperation operation, Reply reply) {
            return BatchAnswer.encode(operation.request().key(), reply, asJson);
        }

        private synchronized void noteSize(@Nullable Reply reply) {
            window.ended(reply == null ? 0 : reply.size());
        }

        /** Returns the answer to a get, if there is room for it. */
        private Chunks counted(BatchOperation get, Reply reply, Reservation scratch) {
            BodyMemory.require(scratch, BatchAnswer.weight(reply));
            Chunks json = json(get, reply);
            scratch.release();
            memory.require(json.size());
            answerBytes.addAndGet(reply.size());
            jsonBytes.addAndGet(json.size());
            return json;
        }

        private Uni<Reply> start(BatchOperation operation, KvWrites writes, Reservation scratch) {
            return switch (operation.kind()) {
                case GET -> get(operation.request(), scratch);
                case PUT -> put(operation, writes);
                case PATCH -> patch(operation, writes.documents());
                case DELETE -> writes.delete(operation.request());
            };
        }

        private Uni<Reply> get(KvRequest request, Reservation scratch) {
            checkRoom();
            if (isOutOfMemory) {
                // Further values would only be read to be dropped.
                throw BodyMemory.exhausted();
            }
            return batchReads.get(request, scratch, this::checkRoom);
        }

        private void checkRoom() {
            if (answerBytes.get() > MAX_ANSWER_BYTES
                    || jsonBytes.get() > Math.min(MAX_ANSWER_JSON_BYTES, memory.maxAnswerBytes())) {
                String detail = "the values before this one have " + answerBytes + " bytes, too many for one response";
                throw ProblemKind.BATCH_TOO_LARGE.exception(detail);
            }
        }

        private Uni<Reply> put(BatchOperation operation, KvWrites writes) {
            Bytes value = operation.valueWithin(limits);
            Bytes key = idempotencyKeys.of(operation.request().headers().get(IdempotencyKeys.HEADER));
            return writes.put(operation.request(), key, () -> Uni.createFrom().item(value), KvWrites.noContent());
        }

        private Uni<Reply> patch(BatchOperation operation, DocumentWrites documents) {
            String bucket = operation.request().key().bucket();
            if (!documents.canPatch(operation.request().key())) {
                throw ProblemKind.BAD_REQUEST.failed(
                        "the bucket " + bucket + " does not merge documents, so its values can't be patched",
                        "Use put, or set the bucket's conflictPolicy to merge, or use a strong bucket.");
            }
            Bytes change = operation.valueWithin(limits);
            return documents.patch(operation.request(), () -> Uni.createFrom().item(change));
        }
    }
}
