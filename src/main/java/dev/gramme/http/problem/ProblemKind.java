package dev.gramme.http.problem;

import java.util.Locale;
import java.util.Map;

/**
 * The kinds of problems that clients see, each with its HTTP status, a title, and a hint that says what the user can
 * do.
 *
 * <p>The type URI of a problem is {@code urn:gramme:problem:} and the constant's name in lower case, with dashes. These
 * URIs are released, so the constants keep their names, also where the glossary has a newer word.
 */
public enum ProblemKind {
    BAD_KEY(
            400,
            "The key is not valid",
            "A key is one percent-encoded path segment of at least 1 byte: write a slash as %2F and a percent sign as"
                    + " %25."),
    BAD_BUCKET(400, "The bucket name is not valid", "Use 1 to 64 letters, digits, dots, dashes or underscores."),
    BAD_PARAMETER(
            400,
            "A query parameter is not valid",
            "See /q/swagger-ui for the parameters of each operation and their ranges."),
    BAD_CONTEXT(
            400,
            "The Gramme-Context is not valid",
            "Send the Gramme-Context exactly as a response for this key returned it, or read the key again to get a new"
                    + " one."),
    BAD_HEADER(400, "A header is not valid", "Correct the header named in the detail."),
    BAD_BODY(400, "The body is not valid", "See /q/swagger-ui for the body that this operation expects."),
    EXPIRY_PASSED(
            400,
            "The expiry has passed",
            "If it is that of a value that was read, that value has expired since: read the key again."),
    BAD_REQUEST(400, "The request is not valid", "Correct the request as the detail describes."),
    NO_VALID_KEY(
            401,
            "This cluster requires an access key",
            "Send the key's secret as Authorization: Bearer SECRET, or as the password of Authorization: Basic. An"
                    + " operator can create a key with gramme key add."),
    RIGHT_MISSING(
            403,
            "The access key does not allow this",
            "Use another key, or ask an operator for this permission: gramme key grant."),
    FOREIGN_PAGE(
            403,
            "Cross-origin writes are not allowed",
            "Send the request from a program, or from a page that this node serves. A proxy in front of the node must"
                    + " forward the Host header."),
    NOT_SECURED(
            403,
            "This cluster is not secured yet",
            "Create the first access key on a node's machine with gramme key init, or start the nodes with"
                    + " --first-key-file. To serve everybody without a key, start them with --open or GRAMME_OPEN=true."),
    UNKNOWN_HOST(
            403,
            "A node without access keys does not answer under this host name",
            "Use the node's IP address, or start it with --host-names NAME. A cluster with access keys accepts any"
                    + " name."),
    KEY_NOT_FOUND(404, "The key has no value", "Send the Gramme-Context of this response with the next write."),
    NO_SUCH_RESOURCE(404, "There is nothing at this path", "See /q/swagger-ui for all operations."),
    NO_SUCH_NODE(404, "The node is not known", "See /v1/cluster/members for the nodes that this one knows."),
    NO_STREAM(404, "The bucket has no change stream", "Enable one with gramme bucket set BUCKET --changes keys."),
    METHOD_NOT_ALLOWED(405, "This path does not support the method", "Use one of the methods in the Allow header."),
    NOT_ACCEPTABLE(
            406,
            "The operation offers no type that the Accept header allows",
            "Leave the Accept header out, or name a type that the operation offers."),
    BODY_TIMEOUT(408, "The body took too long to arrive", "Send the body faster, or store a smaller value."),
    TOO_MANY_SIBLINGS(
            409,
            "The key has too many siblings",
            "Read the key, merge its siblings, and write the result with the Gramme-Context of that read."),
    CHANGE_REFUSED(
            409,
            "The document does not allow this change",
            "See the detail for the reason. Read the document to see its current content."),
    RING_REFUSED(
            409,
            "This change of the ring is not possible now",
            "See the detail for the reason. /v1/cluster/status shows the ring, and /v1/cluster/plan the staged"
                    + " changes."),
    BUCKET_DROPPED(
            409,
            "The bucket is being dropped",
            "Use another name, or wait until the drop is done, which needs all members: see gramme bucket get."),
    BUCKET_REFUSED(409, "This change of the bucket is not possible", "See the detail for the reason."),
    ACCESS_KEY_REFUSED(409, "This change of the access keys is not possible", "See the detail for the reason."),
    NOT_OWNER(409, "This node does not own the partition", "Ask one of its owners: see /v1/cluster/ring."),
    PARTITION_LACKING(
            409,
            "This node's copy of the partition is incomplete",
            "Ask another owner of the partition. This node rebuilds its copy automatically; /v1/cluster/status counts"
                    + " its incomplete partitions."),
    DELETES_FORGOTTEN(
            409,
            "The backup may contain values that were deleted since",
            "Restore a newer backup, or restore this one into another cluster. To restore it here anyway, use gramme"
                    + " restore --return-deleted: then values that were deleted since the backup come back."),
    POSITION_GONE(
            410,
            "The stream does not have this position",
            "Changes were missed. Get a position with after=now, copy the bucket with a strict listing, and continue"
                    + " from that position."),
    VALUE_NOT_KEPT(
            410,
            "The value is no longer known",
            "An earlier attempt has committed the transaction. Read the key again."),
    TRANSACTION_REFUSED(
            412,
            "The transaction was refused",
            "Nothing was written. The field operations has the reason for each operation."),
    PRECONDITION_FAILED(
            412, "The key does not meet the condition", "Read the key again, and retry if the write still applies."),
    READ_AGAIN(
            412,
            "The node does not know the document that the client has read",
            "Read the document again, repeat the edit, and write it with the new Gramme-Context. Or use PATCH."),
    VALUE_TOO_LARGE(413, "The value is too large", "Split the value over several keys, or compress it."),
    BODY_TOO_LARGE(413, "The body is too large", "Send only what the operation needs."),
    BATCH_TOO_LARGE(413, "The batch is too large", "Send fewer operations at once, or read large values one by one."),
    TRANSACTION_TOO_LARGE(
            413, "The transaction is too large", "Use fewer keys, or keep large values out of transactions."),
    METADATA_TOO_LARGE(
            413, "The metadata is too large", "Put large metadata into the value, or under a key of its own."),
    KEY_TOO_LONG(414, "The key is too long", "Use a shorter key, for example a hash of this one."),
    URL_TOO_LONG(414, "The URL is too long", "Use shorter keys and parameters."),
    HEADERS_TOO_LARGE(431, "The headers are too large", "Send less metadata, or fewer cookies."),
    UNSUPPORTED_TYPE(415, "The operation does not accept this content type", "Send application/json."),
    RENEWAL_WITH_BODY(
            415,
            "This bucket does not hold documents",
            "Set the bucket's conflictPolicy to merge, or use a strong bucket. Here, only a PATCH without a body works,"
                    + " which renews the expiry."),
    LATE_ATTEMPT(
            410,
            "This attempt of a hedged write is too late",
            "If no other attempt can have been applied, start over with new times or without Gramme-Attempt. Otherwise retry with a later deadline."),
    IDEMPOTENCY_KEY_REUSED(
            422,
            "The Idempotency-Key was used for another write",
            "Use a new Idempotency-Key for each write, and repeat one only to retry the same write."),
    TOO_MANY_REQUESTS(
            429,
            "The access key has reached its limit",
            "Try again after the time in Retry-After, or ask an operator for a key with a higher limit."),
    INTERNAL(
            500,
            "The node failed unexpectedly",
            "Try again. If the error persists, look for its cause in the node's log."),
    STORAGE_BROKEN(500, "The node's disk failed", "Try another node, and check this node's log and disk."),
    INDEX_NOT_BUILT(
            503,
            "The index is still being built",
            "Try again later. The build continues as long as a majority of each partition's owners is up."),
    UNAVAILABLE(
            503,
            "Too few nodes can be reached",
            "Try again soon. A strong bucket needs a majority of the key's owners; in other buckets, r and w can ask for"
                    + " fewer replicas. /q/health/group/cluster shows which nodes are down."),
    DATA_LOST(
            503,
            "Data of this partition is lost",
            "Ask an operator to run gramme doctor. Unless an intact owner returns, they must restore the data"
                    + " or accept the loss."),
    OVERLOADED(503, "The node is overloaded", "Retry after the time in Retry-After, or use another node."),
    NOT_READY(503, "The node is starting or stopping", "Try again soon, or use another node."),
    INDETERMINATE(
            503,
            "The outcome of the write is unknown",
            "Repeat the write with the Idempotency-Key of this response; it will not be applied twice."),
    TIMEOUT(504, "The deadline passed", "Try again, or allow more time with the timeout parameter."),
    STORAGE_FULL(
            507,
            "The disk is full",
            "Enlarge the nodes' disks, add a node, or delete keys. Reads continue, and writes resume automatically.");

    private final int status;
    private final String title;
    private final String hint;

    ProblemKind(int status, String title, String hint) {
        this.status = status;
        this.title = title;
        this.hint = hint;
    }

    public int status() {
        return status;
    }

    public String title() {
        return title;
    }

    public String hint() {
        return hint;
    }

    /** The hint for an operator, where the client can only retry or ask for help. */
    public String remedy() {
        return switch (this) {
            case NO_VALID_KEY ->
                "Give the application valid credentials. Its secret may have expired, or been rotated or removed.";
            case RIGHT_MISSING -> "Correct the application, or give its key this permission: `gramme key grant`.";
            case TOO_MANY_REQUESTS -> "Slow the application down, or give it a key with a higher rate limit.";
            case OVERLOADED -> "Reduce the load, or add nodes or `--memory`. `gramme top` shows where the load goes.";
            case UNAVAILABLE ->
                "Bring back the members that are away or full, or lower the r or w of the bucket or request.";
            case INDETERMINATE, TIMEOUT ->
                "Look for a slow or unreachable member with `gramme top`, or allow a longer timeout.";
            case DATA_LOST ->
                "Bring back an intact owner, or restore a backup. Run `gramme accept-loss` only once nothing more can be restored.";
            default -> hint;
        };
    }

    /** Whether correct applications and tools get it from a healthy cluster, so that it is no failure. */
    public boolean isExpected() {
        return switch (this) {
            case KEY_NOT_FOUND,
                    NO_SUCH_RESOURCE,
                    NO_SUCH_NODE,
                    PRECONDITION_FAILED,
                    READ_AGAIN,
                    TRANSACTION_REFUSED,
                    VALUE_NOT_KEPT,
                    EXPIRY_PASSED,
                    LATE_ATTEMPT,
                    NOT_OWNER,
                    PARTITION_LACKING -> true;
            default -> false;
        };
    }

    public String type() {
        return "urn:gramme:problem:" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns an exception that ends the request with a problem of this kind. */
    public ProblemException exception(String detail) {
        return exception(detail, hint);
    }

    /** @param remedy takes the place of this kind's hint */
    public ProblemException exception(String detail, String remedy) {
        return new Problem(this, detail, remedy, null, Map.of(), null).toException();
    }

    /** As {@link #exception(String)}, but the answer also says that nothing was written. */
    public ProblemException failed(String detail) {
        return failed(detail, hint);
    }

    public ProblemException failed(String detail, String remedy) {
        return new Problem(this, detail, remedy, Problem.FAILED, Map.of(), null).toException();
    }
}
