package dev.gramme.http.rest.kv;

import dev.gramme.api.DeleteList;
import dev.gramme.api.DeleteStatus;
import dev.gramme.api.KeyName;
import dev.gramme.http.AuditLog;
import dev.gramme.http.Client;
import dev.gramme.http.ForwardedPrefix;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.KeyPath;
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
import dev.gramme.http.rest.RangeParameters;
import dev.gramme.model.access.Permission;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.deletion.BackgroundDelete;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.deletion.DeleteAnswer;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.BulkDeletes;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that begin, show and cancel a background delete: the removal of a whole bucket, of all keys with
 * a prefix, or of a range of one key's records (its values with sort keys), which the cluster carries out after it has
 * answered 202.
 *
 * <p>{@link KvResource} and {@link BulkDeleteResource} have the routes, and both call this class.
 */
@Singleton
public final class BulkDeleteRequests {
    /** The status of a delete is at this path, followed by {@code BUCKET/ID}. */
    static final String PATH = "/v1/deletes/";

    private static final String HOW = "DELETE /v1/kv/BUCKET?prefix=TEXT deletes the keys that begin with TEXT, and"
            + " ?all=true the whole bucket. To delete one key, name it in the path.";

    private static final String HOW_FOR_RECORDS =
            "DELETE /v1/kv/BUCKET/KEY/?from=A&to=B deletes a range of records, ?prefix=TEXT those that begin with TEXT, and ?all=true all records of the key.";
    private static final List<String> BOUNDS = List.of("from", "to", "through", "prefix");
    private static final List<CharSequence> CONDITIONS =
            List.of(ContextHeader.NAME, HttpHeaders.IF_MATCH, HttpHeaders.IF_NONE_MATCH);

    private final BulkDeletes deletes;
    private final Buckets buckets;
    private final IdempotencyKeys idempotencyKeys;
    private final RestLimits limits;
    private final AuditLog auditLog;

    public BulkDeleteRequests(
            BulkDeletes deletes,
            Buckets buckets,
            IdempotencyKeys idempotencyKeys,
            RestLimits limits,
            AuditLog auditLog) {
        this.deletes = deletes;
        this.buckets = buckets;
        this.idempotencyKeys = idempotencyKeys;
        this.limits = limits;
        this.auditLog = auditLog;
    }

    Uni<Reply> begin(RoutingContext http) {
        auditLog.logWhenAnswered(http);
        KeyPath path = KeyPathFilter.of(http);
        String bucket = path.bucket();
        if (bucket.equals(BackgroundDeletes.STATUSES.bucket())) {
            throw invalid("the cluster keeps its background deletes in the bucket " + bucket);
        }
        ContentHeaders.refuseTtl(http.request().headers(), "a delete");
        for (CharSequence condition : CONDITIONS) {
            if (http.request().headers().contains(condition)) {
                throw ProblemKind.BAD_HEADER.failed("a delete of many keys does not support " + condition);
            }
        }
        String query = http.request().query();
        KeyRange range = path.isRange()
                ? records(query, bucket, path.keyOfRecords(buckets))
                : new KeyRange(bucket, prefix(query, limits.keyBytes()), Bytes.EMPTY).in(buckets.properties(bucket));
        // The read permission is needed too, because the status reveals how many keys were deleted.
        Client.check(http, bucket, range.prefix(), Permission.WRITE, Permission.READ);
        DroppedBucketCheck.refuseIfBeingDropped(buckets.properties(bucket));
        Bytes idempotencyKey = idempotencyKeys.of(http.request().getHeader(IdempotencyKeys.HEADER));
        return deletes.begin(IdempotencyKeys.nameFor(bucket, idempotencyKey), range)
                .map(answer -> reply(http, answer, bucket, 202, idempotencyKey));
    }

    Uni<Reply> find(RoutingContext http, String bucket, String id) {
        return deletes.find(id).map(answer -> reply(http, answer, bucket, 200, null));
    }

    /** Lists the bucket's background deletes, as far as the client may read their keys. */
    Uni<Reply> findAll(RoutingContext http, String bucket) {
        Client client = Client.of(http);
        return deletes.findAll(bucket).map(answer -> {
            if (!(answer instanceof DeleteAnswer.All all)) {
                return reply(http, answer, bucket, 200, null);
            }
            List<DeleteStatus> readable = all.deletes().stream()
                    .filter(delete -> client == null
                            || client.may(
                                    Permission.READ, bucket, delete.range().prefix()))
                    .map(delete -> json(http, delete))
                    .toList();
            return Reply.json(200, new DeleteList(bucket, readable));
        });
    }

    Uni<Reply> cancel(RoutingContext http, String bucket, String id) {
        auditLog.logWhenAnswered(http);
        // An access key may be for this bucket or prefix only.
        return deletes.find(id)
                .chain(answer -> {
                    checkPermissions(http, bucket, answer, Permission.WRITE);
                    return isOf(bucket, answer)
                            ? deletes.cancel(id)
                            : Uni.createFrom().item(answer);
                })
                .map(answer -> reply(http, answer, bucket, 200, null));
    }

    private static void checkPermissions(
            RoutingContext http, String bucket, DeleteAnswer answer, Permission... rights) {
        if (answer instanceof DeleteAnswer.Found found && isOf(bucket, answer)) {
            Client.check(http, bucket, found.delete().range().prefix(), rights);
        }
    }

    private static boolean isOf(String bucket, DeleteAnswer answer) {
        return answer instanceof DeleteAnswer.Found found
                && found.delete().range().bucket().equals(bucket);
    }

    /** @param idempotencyKey for a retry; null if the request needs none */
    private Reply reply(
            RoutingContext http, DeleteAnswer answer, String bucket, int status, @Nullable Bytes idempotencyKey) {
        checkPermissions(http, bucket, answer, Permission.READ);
        if (answer instanceof DeleteAnswer.Failed failed) {
            throw problem(failed, idempotencyKey).toException();
        }
        if (answer instanceof DeleteAnswer.Found found && isOf(bucket, answer)) {
            DeleteStatus shown = json(http, found.delete());
            Reply reply = Reply.json(status, shown);
            return status == 202 ? reply.header("Location", shown.link()) : reply;
        }
        throw ProblemKind.NO_SUCH_RESOURCE.exception(
                "there is no such background delete", "The cluster remembers only the most recent finished deletes.");
    }

    private static Problem problem(DeleteAnswer.Failed failed, @Nullable Bytes idempotencyKey) {
        if (!failed.isMaybeDone() || idempotencyKey == null) {
            return ProblemReply.of(failed.failure(), failed.detail());
        }
        return Problem.of(ProblemKind.INDETERMINATE, failed.detail())
                .withHint("Repeat the request with the Idempotency-Key of this response; it will not start a second"
                        + " delete.")
                .withOutcome(Problem.INDETERMINATE)
                .withHeader(IdempotencyKeys.HEADER, IdempotencyKeys.header(idempotencyKey));
    }

    private DeleteStatus json(RoutingContext http, BackgroundDelete delete) {
        KeyRange range = delete.range();
        byte[] prefix = range.prefix().array();
        String text = KeyName.textOf(prefix);
        String base64 = text == null ? Base64.getEncoder().encodeToString(prefix) : null;
        // A range of keys has a prefix and no end. A range of records has an end, and its "prefix" is their key.
        FullName to = range.to();
        Bytes from = range.from().sort();
        boolean isOfKeys = to == null;
        int first = range.firstPartition(buckets.partitions());
        int partitions = range.endPartition(buckets.partitions()) - first;
        return new DeleteStatus(
                ForwardedPrefix.before(PATH + range.bucket() + '/' + delete.id(), http),
                range.bucket(),
                /* prefix= */ isOfKeys ? text : null,
                /* prefixBase64= */ isOfKeys ? base64 : null,
                /* key= */ isOfKeys ? null : text,
                /* keyBase64= */ isOfKeys ? null : base64,
                // The bounds of the sort keys; null where the range is open.
                from.compareTo(Bytes.EMPTY.next()) > 0 ? RangeParameters.encode(from) : null,
                to != null && to.isRecord() ? RangeParameters.encode(to.sort()) : null,
                delete.state().name().toLowerCase(Locale.ROOT),
                delete.deleted(),
                Math.min(1, (double) (delete.partition() - first) / partitions),
                Instant.ofEpochMilli(delete.began().wallMillis()).toString(),
                delete.problem().isEmpty() ? null : delete.problem());
    }

    /**
     * Returns the beginning of the keys to delete; empty for all. A whole bucket is deleted only if the client says so:
     * a script may have meant to fill in the prefix.
     */
    private static Bytes prefix(@Nullable String query, int maxKeyBytes) {
        if (query == null || query.isEmpty()) {
            throw invalid("the request does not say what to delete");
        }
        if (query.equals("all=true")) {
            return Bytes.EMPTY;
        }
        if (!query.startsWith("prefix=") || query.indexOf('&') >= 0) {
            throw invalid("a delete of many keys takes one parameter, prefix or all=true, not '" + query + "'");
        }
        Bytes prefix = new RangeParameters(query, Set.of("prefix"), maxKeyBytes).bytes("prefix");
        if (prefix.isEmpty()) {
            throw invalid("the prefix is empty, so all keys begin with it");
        }
        return prefix;
    }

    /** As for a bucket, all records are deleted only if the client says so. */
    private KeyRange records(@Nullable String query, String bucket, Bytes key) {
        RangeParameters given = new RangeParameters(query, Set.copyOf(BOUNDS), limits.keyBytes());
        boolean isAll = "all=true".equals(query);
        if (!isAll && !given.others().isEmpty()) {
            throw ProblemKind.BAD_PARAMETER.failed(
                    "a delete of records takes from, to or through, and prefix, or all=true alone, not '" + query + "'",
                    HOW_FOR_RECORDS);
        }
        for (String bound : BOUNDS) {
            if ("".equals(given.text(bound))) {
                throw ProblemKind.BAD_PARAMETER.failed(
                        bound + " is empty, so it would match every record", HOW_FOR_RECORDS);
            }
        }
        if (!isAll && BOUNDS.stream().allMatch(bound -> given.text(bound) == null)) {
            throw ProblemKind.BAD_PARAMETER.failed("the request does not say which records to delete", HOW_FOR_RECORDS);
        }
        return given.records(bucket, key, false);
    }

    private static ProblemException invalid(String detail) {
        return ProblemKind.BAD_PARAMETER.failed(detail, HOW);
    }
}
