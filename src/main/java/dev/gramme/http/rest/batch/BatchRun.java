package dev.gramme.http.rest.batch;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.Chunks;
import dev.gramme.http.Client;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.ProblemException;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.RestLimits;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.http.rest.batch.BatchPlan.Group;
import dev.gramme.http.rest.batch.BatchPlan.Step;
import dev.gramme.http.rest.kv.DocumentWrites;
import dev.gramme.http.rest.kv.KvReads;
import dev.gramme.http.rest.kv.KvRequest;
import dev.gramme.http.rest.kv.KvWrites;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.ext.web.RoutingContext;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Executes the validated operations of one {@code POST /v1/batch} ({@link BatchPlan}), with the same {@link KvReads}
 * and {@link KvWrites} that serve single requests, and collects their answers.
 *
 * <p>Operations on one key run in the order of the request. Different keys run concurrently, up to a limit. The keys of
 * a group start together, and each record counts as a key here.
 *
 * <p>All answers stay in memory until the last one is ready, so once they are too large, the remaining gets fail and
 * the client can ask for them again. They also fail if {@link BodyMemory} has no room.
 */
final class BatchRun {
    /**
     * The most keys of one batch that have operations in flight. With more, puts could queue at a busy replica for so
     * long that their coordinator gives up on it and has to store a hint.
     */
    static final int AT_ONCE = 128;

    /** The same limit for a batch with gets. All values that these find stay in memory until the end. */
    private static final int AT_ONCE_WITH_GETS = 64;

    /** The heap that an operation takes until the batch ends, with its options and an answer without a value. */
    private static final int OPERATION_BYTES = 2 << 10;

    /** This many operations need no reservation, so that small batches are served under any load. */
    private static final int UNCOUNTED_OPERATIONS = 32;

    /** The limit for the values in an answer, before they become JSON. */
    private static final int MAX_ANSWER_BYTES = 32 << 20;

    /** The limit for these values as JSON. It leaves room for Base64, but not for escapes of six bytes each. */
    private static final int MAX_ANSWER_JSON_BYTES = 48 << 20;

    private final BatchPlan plan;
    private final boolean asJson;
    private final String uri;
    private final @Nullable Client client;
    private final IdempotencyKeys idempotencyKeys;
    private final RestLimits limits;
    private final BodyMemory.Share memory;
    private final RequestCoordinator coordinator;
    private final KvReads reads;
    private final KvWrites writes;
    private final RequestContext forReads;
    private final RequestContext forWrites;
    private final Chunks[] answers;
    private final AtomicLong answerBytes = new AtomicLong();
    private final AtomicLong jsonBytes = new AtomicLong();
    /** Allows few keys in flight at first, and more once the answers have turned out to be small. */
    private final ReadWindow window = new ReadWindow();

    /** Whether an operation has found no memory. All later gets then fail without a read. */
    private volatile boolean isOutOfMemory;

    /** The keys with operations in flight. Guarded by {@code this}, like {@link #window} and {@link #isBeginning}. */
    private int inFlight;

    /** Whether {@link #beginMore} is running. Operations that end at once would otherwise make it recurse deeply. */
    private boolean isBeginning;

    /**
     * @param asJson whether the batch has {@code values=json}
     * @throws ProblemException if there is no memory for so many operations
     */
    BatchRun(
            BatchPlan plan,
            boolean asJson,
            RoutingContext http,
            RequestCoordinator coordinator,
            KvReads reads,
            KvWrites writes,
            IdempotencyKeys idempotencyKeys,
            RestLimits limits) {
        this.plan = plan;
        this.asJson = asJson;
        this.uri = KeyPathFilter.uri(http);
        this.client = Client.of(http);
        this.idempotencyKeys = idempotencyKeys;
        this.limits = limits;
        this.coordinator = coordinator;
        this.reads = reads;
        this.writes = writes;
        this.forWrites = RequestContext.ofBatch(coordinator, BodyMemory.of(http));
        this.answers = new Chunks[plan.size()];
        plan.refusals().forEach((index, refusal) -> answers[index] = refusal);
        this.memory = plan.hasGets() ? BodyMemory.of(http).forReads() : BodyMemory.of(http);
        memory.require((long) OPERATION_BYTES * Math.max(0, answers.length - UNCOUNTED_OPERATIONS));
        this.forReads = RequestContext.ofBatch(coordinator, memory);
    }

    /** Completes when every operation has its answer. */
    Uni<BatchRun> run() {
        Iterator<Group> groups = plan.groups().iterator();
        if (client != null) {
            client.addOperations(answers.length);
        }
        return Uni.createFrom().emitter(emitter -> beginMore(groups, emitter));
    }

    Reply answer() {
        return plan.body().answer(Arrays.asList(answers));
    }

    /**
     * Returns how many keys may be in flight. In a batch with gets, only so many that their values would fit into one
     * answer even if all had the largest size.
     */
    private int maxKeysInFlight() {
        if (!plan.hasGets()) {
            return AT_ONCE;
        }
        int largestValues = MAX_ANSWER_BYTES / Math.max(1, limits.valueBytes());
        return window.size(Math.clamp(largestValues, 1, AT_ONCE_WITH_GETS));
    }

    /** Begins operations until enough are in flight. Each that ends calls this again. */
    private synchronized void beginMore(Iterator<Group> groups, UniEmitter<? super BatchRun> emitter) {
        if (isBeginning) {
            return; // An operation that ended at once. The loop below goes on.
        }
        isBeginning = true;
        while (inFlight < maxKeysInFlight() && groups.hasNext()) {
            Group group = groups.next();
            inFlight += group.keys();
            runTogether(group).subscribe().with(ended -> {
                ended(group.keys());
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

    /**
     * Runs a group: the operations of one key, or those of several records under the same key. The puts of such records
     * are held back until all are ready, and then sent in one call.
     */
    private Uni<Void> runTogether(Group group) {
        if (group.keys() == 1) {
            return run(group.stepsByKey().getFirst(), forWrites);
        }
        GatheredPuts gathered = new GatheredPuts(coordinator, forWrites, group.keys(), memory);
        return Uni.combine()
                .all()
                .unis(group.stepsByKey().stream()
                        .map(ofRecord -> run(ofRecord, gathered).invoke(gathered::recordDone))
                        .toList())
                .discardItems();
    }

    private Uni<Void> run(List<Step> ofOneKey, RequestContext requestContext) {
        return ofOneKey.size() == 1
                ? run(ofOneKey.getFirst(), requestContext)
                : Multi.createFrom()
                        .iterable(ofOneKey)
                        .onItem()
                        .transformToUniAndConcatenate(step -> run(step, requestContext))
                        .onItem()
                        .ignoreAsUni();
    }

    /**
     * Runs one operation and stores its answer. It never fails: an error becomes the operation's answer. The
     * reservation {@code scratch} holds the memory that is needed only until the answer is encoded.
     */
    private Uni<Void> run(Step step, RequestContext requestContext) {
        BatchOperation operation = step.operation();
        return BodyMemory.during(
                        memory,
                        scratch -> start(operation, requestContext, scratch)
                                .onItemOrFailure()
                                .invoke((reply, failure) -> noteSize(reply))
                                .map(reply -> operation.kind() == BatchOperation.Kind.GET
                                        ? encodeAndReserve(operation, reply, scratch)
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

    /**
     * Encodes the answer to a get. Its JSON stays reserved until the batch ends, while the value that was read and the
     * encoder's copies, which are charged to {@code scratch}, are released now.
     */
    private Chunks encodeAndReserve(BatchOperation get, Reply reply, Reservation scratch) {
        BodyMemory.require(scratch, BatchAnswer.weight(reply));
        Chunks json = json(get, reply);
        scratch.release();
        memory.require(json.size());
        answerBytes.addAndGet(reply.size());
        jsonBytes.addAndGet(json.size());
        return json;
    }

    private Uni<Reply> start(BatchOperation operation, RequestContext requestContext, Reservation scratch) {
        return switch (operation.kind()) {
            case GET -> get(operation.request(), scratch);
            case PUT -> put(operation, requestContext);
            case PATCH -> patch(operation, requestContext);
            case DELETE -> writes.delete(operation.request(), requestContext);
        };
    }

    private Uni<Reply> get(KvRequest request, Reservation scratch) {
        checkAnswerSize();
        if (isOutOfMemory) {
            // Further values would only be read to be dropped.
            throw BodyMemory.exhausted();
        }
        return reads.get(request, forReads, scratch, this::checkAnswerSize);
    }

    private void checkAnswerSize() {
        if (answerBytes.get() > MAX_ANSWER_BYTES
                || jsonBytes.get() > Math.min(MAX_ANSWER_JSON_BYTES, memory.maxAnswerBytes())) {
            String detail = "the values before this one have " + answerBytes + " bytes, too many for one response";
            throw ProblemKind.BATCH_TOO_LARGE.exception(detail);
        }
    }

    private Uni<Reply> put(BatchOperation operation, RequestContext requestContext) {
        Bytes value = operation.valueWithin(limits);
        Bytes key = idempotencyKeys.of(operation.request().headers().get(IdempotencyKeys.HEADER));
        return writes.put(
                operation.request(), requestContext, key, () -> Uni.createFrom().item(value), KvWrites.noContent());
    }

    private Uni<Reply> patch(BatchOperation operation, RequestContext requestContext) {
        DocumentWrites documents = writes.documents();
        String bucket = operation.request().key().bucket();
        if (!documents.canPatch(operation.request().key())) {
            throw ProblemKind.BAD_REQUEST.failed(
                    "the bucket " + bucket + " does not merge documents, so its values can't be patched",
                    "Use put, or set the bucket's conflictPolicy to merge, or use a strong bucket.");
        }
        Bytes change = operation.valueWithin(limits);
        return documents.patch(
                operation.request(), requestContext, () -> Uni.createFrom().item(change));
    }
}
