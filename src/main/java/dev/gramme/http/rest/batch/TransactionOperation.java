package dev.gramme.http.rest.batch;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.Client;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.RestLimits;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.ContentHeaders;
import dev.gramme.http.rest.ContextHeader;
import dev.gramme.http.rest.DroppedBucketCheck;
import dev.gramme.http.rest.JsonBody;
import dev.gramme.http.rest.Preferences;
import dev.gramme.http.rest.kv.Conditions;
import dev.gramme.http.rest.kv.DocumentWrites;
import dev.gramme.http.rest.kv.KvReplies;
import dev.gramme.http.rest.kv.KvRequest;
import dev.gramme.http.rest.kv.KvWrites;
import dev.gramme.http.rest.kv.TableBucketGuard;
import dev.gramme.model.access.Permission;
import dev.gramme.model.document.Change;
import dev.gramme.model.document.ExpiryRule;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.VectorClocks;
import io.vertx.core.MultiMap;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One operation of a REST transaction, parsed from JSON such as {@code {"op":"put","bucket":"b","key":"k","text":"v"}}.
 * The syntax is that of a {@link BatchOperation}, with one more kind: a {@code check} tests a condition and writes
 * nothing.
 *
 * <p>A get becomes a {@link GetCommand}, and every other kind a {@link PutCommand}. For a check, a flag of the
 * operation says that its result is not stored. All kinds end in a {@link PutOutcome}, even a get.
 *
 * @param request the operation as if it were an HTTP request of its own
 * @param operation the operation as the transaction's coordinator runs it
 */
record TransactionOperation(KvRequest request, Transaction.Operation operation) {
    private static final List<String> KINDS = List.of("get", "put", "patch", "delete", "check");

    /** Reads the operations of one request. */
    static final class Reader {
        /** A transaction holds all its changes at once, and each has the whole path of every value that it sets. */
        private static final int MAX_CHANGE_BYTES = 32 << 20;

        private final RoutingContext http;

        /** The transaction's name, which is also the idempotency key of each of its writes. */
        private final Bytes name;

        private final Buckets buckets;
        private final VectorClocks contexts;
        private final RestLimits limits;
        private long changeBytes;

        Reader(RoutingContext http, Bytes name, Buckets buckets, VectorClocks contexts, RestLimits limits) {
            this.http = http;
            this.name = name;
            this.buckets = buckets;
            this.contexts = contexts;
            this.limits = limits;
        }

        /** @throws ProblemException if the operation is not valid, or the client lacks a permission for it */
        TransactionOperation read(JsonObject json) {
            if (!(json.getValue("op") instanceof String op) || !KINDS.contains(op.toLowerCase(Locale.ROOT))) {
                throw JsonBody.invalid("op must be one of " + String.join(", ", KINDS));
            }
            if (json.containsKey("idempotencyKey")) {
                throw JsonBody.invalid(
                        "only the whole transaction has an idempotency key: send the header Idempotency-Key");
            }
            // A check is parsed as a write that is never stored: as a patch if it has conditions on the document's
            // fields, and otherwise as a delete.
            boolean isCheck = op.equalsIgnoreCase("check");
            if (isCheck) {
                json.put("op", Stream.of("json", "text", "base64").anyMatch(json::containsKey) ? "patch" : "delete");
            }
            BatchOperation asked = BatchOperation.parse(
                    json, null, KeyPathFilter.uri(http), buckets, limits.keyBytes(), Client.of(http));
            Key key = asked.request().key();
            boolean writes = !isCheck && asked.kind() != BatchOperation.Kind.GET;
            Client.check(http, key.bucket(), key.name(), writes ? Permission.WRITE : Permission.READ);
            if (asked.isConditional()) {
                Client.check(http, key.bucket(), key.name(), Permission.READ);
            }
            if (!buckets.isStrong(key.bucket())) {
                DroppedBucketCheck.refuseIfBeingDropped(buckets.properties(key.bucket()));
                throw ProblemKind.BAD_REQUEST.exception(
                        "the bucket " + key.bucket() + " is always writable, so its keys can't be locked",
                        "Use buckets with the consistency strong, or send a batch, which is not atomic.");
            }
            // A check of fields may have a time to live, because the Java client sends that of its bucket's view along.
            if (asked.kind() == BatchOperation.Kind.GET || asked.kind() == BatchOperation.Kind.DELETE) {
                ContentHeaders.refuseTtl(asked.request().headers(), "a " + op);
            }
            // A check without a body needs a condition, and a get must have none.
            boolean hasCondition = asked.isConditional() || json.containsKey("context");
            if (!writes && asked.value().isEmpty() && hasCondition != isCheck) {
                throw JsonBody.invalid(
                        isCheck
                                ? "a check needs ifMatch, ifNoneMatch, context, or conditions as json"
                                : "a get has no conditions: use a check");
            }
            return new TransactionOperation(
                    asked.request(),
                    writes || isCheck
                            ? new Transaction.Operation(command(asked, isCheck), writes)
                            : Transaction.Operation.get(key));
        }

        private PutCommand command(BatchOperation asked, boolean isCheck) {
            Key key = asked.request().key();
            MultiMap headers = asked.request().headers();
            Bytes value = asked.valueWithin(limits);
            long expires = asked.request().expiresMillis();
            ContentHeaders.PatchTtl patchTtl = asked.kind() == BatchOperation.Kind.PATCH && !isCheck
                    ? ContentHeaders.patchTtl(headers, buckets.view().version())
                    : new ContentHeaders.PatchTtl(ContentHeaders.ttl(headers), ExpiryRule.KEEP);
            int ttl = patchTtl.seconds();
            var metadata = ContentHeaders.metadata(headers, limits.metadataBytes());
            Action action = switch (asked.kind()) {
                case PUT -> {
                    Content content = new Content(false, value, ContentHeaders.type(headers), metadata, name, expires);
                    TableBucketGuard.checkPut(key, content, ttl, buckets);
                    yield new Action.Put(content);
                }
                case PATCH ->
                    held(change(asked, isCheck).withExpiryRule(patchTtl.rule()).asPatch(metadata, name));
                case DELETE, GET -> new Action.Put(Content.delete().withIdempotencyKey(name));
            };
            boolean returnsValue = action instanceof Action.Patch
                    && !isCheck
                    && asked.request().mayRead()
                    && Preferences.wantRepresentation(http.request().headers());
            ClientContext seen = ContextHeader.of(headers, key, contexts);
            return new PutCommand(key, seen.seen(), seen.time(), action, RequestOptions.DEFAULT.withTtlSeconds(ttl))
                    .withMode(Conditions.of(headers).asPreconditions(returnsValue, seen.seen()));
        }

        /** Charges only the change's size, because a strong key stores plain JSON. */
        private Action held(Action.Patch patch) {
            changeBytes += patch.change().size();
            if (changeBytes > MAX_CHANGE_BYTES) {
                throw ProblemKind.TRANSACTION_TOO_LARGE.failed(
                        "the patches up to this one have more than " + MAX_CHANGE_BYTES
                                + " bytes, counting the whole path of each value",
                        "Put these documents whole, or change fewer in one transaction.");
            }
            BodyMemory.require(BodyMemory.of(http).part(), patch.change().size());
            return patch;
        }

        private Change change(BatchOperation asked, boolean isCheck) {
            Key key = asked.request().key();
            TableBucketGuard.refuseChange(key);
            ContentHeaders.refuseEncoding(asked.request().headers());
            Function<Bytes, Change> reading = isCheck
                    ? Change::check
                    : DocumentWrites.reading(asked.request().headers());
            Change change = DocumentWrites.parse(reading, asked.value(), DocumentWrites.HOW_TO_PATCH);
            if (change.hasConditions()) {
                Client.check(http, key.bucket(), key.name(), Permission.READ);
            }
            return change;
        }
    }

    /**
     * Returns the answer that the operation would have had alone, or 424 if another one has refused the transaction.
     * The cases are, in this order: its own failure, the failure of another, a value to show, a get whose value was not
     * kept for a retry, and a write or check without a value to show.
     */
    Reply reply(PutOutcome outcome, boolean isCommitted, VectorClocks contexts) {
        if (outcome instanceof PutOutcome.Failed failed) {
            boolean isTold = request.mayRead() || failed.failure() == Failure.CONDITION_FAILED;
            String detail = isTold && !failed.detail().isEmpty()
                    ? failed.detail()
                    : "the stored value does not allow this operation";
            return ProblemReply.of(ProblemReply.of(failed.failure(), detail), request.uri());
        }
        if (!isCommitted) {
            return Reply.of(424, Reply.Ending.REJECTED);
        }
        boolean isGet = operation.command() instanceof GetCommand;
        GetOutcome.Read shown = ((PutOutcome.Written) outcome).asRead();
        if (shown != null && (isGet || !shown.visible().values().isEmpty())) {
            return KvReplies.of(shown, DocumentWrites.read(request), contexts);
        }
        if (!(operation.command() instanceof PutCommand command)) {
            return ProblemReply.of(
                    Problem.of(ProblemKind.VALUE_NOT_KEPT, "a retry returns only small values"), request.uri());
        }
        boolean isPut =
                command.action() instanceof Action.Put put && !put.content().tombstone();
        return operation.writes() && (isPut || request.mayRead())
                ? KvReplies.of(outcome, command, request.uri(), contexts, KvWrites.noContent())
                : KvWrites.noContent();
    }
}
