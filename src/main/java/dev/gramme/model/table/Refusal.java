package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.request.Failure;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An error as DynamoDB reports it. Programs read its type, and some its message, so both are worded as AWS does. */
public final class Refusal extends RuntimeException {
    private static final String OWN = "com.amazonaws.dynamodb.v20120810#";
    private static final String OF_SERVICES = "com.amazon.coral.service#";

    /** The types of errors, with their HTTP status. */
    public enum Kind {
        VALIDATION(400, "com.amazon.coral.validate#ValidationException"),
        SERIALIZATION(400, OF_SERVICES + "SerializationException"),
        UNKNOWN_OPERATION(400, OF_SERVICES + "UnknownOperationException"),
        MISSING_TOKEN(400, OF_SERVICES + "MissingAuthenticationTokenException"),
        INCOMPLETE_SIGNATURE(400, OF_SERVICES + "IncompleteSignatureException"),
        INVALID_SIGNATURE(400, OF_SERVICES + "InvalidSignatureException"),
        UNRECOGNIZED_CLIENT(400, OF_SERVICES + "UnrecognizedClientException"),
        ACCESS_DENIED(400, OF_SERVICES + "AccessDeniedException"),
        THROTTLING(400, "com.amazon.coral.availability#ThrottlingException"),
        NOT_FOUND(400, OWN + "ResourceNotFoundException"),
        TABLE_NOT_FOUND(400, OWN + "TableNotFoundException"),
        TRIMMED(400, OWN + "TrimmedDataAccessException"),
        IN_USE(400, OWN + "ResourceInUseException"),
        LIMIT_EXCEEDED(400, OWN + "LimitExceededException"),
        CONDITION_FAILED(400, OWN + "ConditionalCheckFailedException"),
        DUPLICATE_ITEM(400, OWN + "DuplicateItemException"),
        BACKUP_NOT_FOUND(400, OWN + "BackupNotFoundException"),
        EXPORT_NOT_FOUND(400, OWN + "ExportNotFoundException"),
        IMPORT_NOT_FOUND(400, OWN + "ImportNotFoundException"),
        GLOBAL_TABLE_NOT_FOUND(400, OWN + "GlobalTableNotFoundException"),
        POLICY_NOT_FOUND(400, OWN + "PolicyNotFoundException"),
        TRANSACTION_CANCELED(400, OWN + "TransactionCanceledException"),
        TOKEN_REUSED(400, OWN + "IdempotentParameterMismatchException"),
        TOO_LARGE(413, OF_SERVICES + "RequestEntityTooLargeException"),
        INTERNAL(500, OWN + "InternalServerError"),
        UNAVAILABLE(503, OF_SERVICES + "ServiceUnavailable");

        public final int status;
        public final String type;

        Kind(int status, String type) {
            this.status = status;
            this.type = type;
        }
    }

    private final Kind kind;
    private final transient @Nullable Item item;
    private transient List<Optional<Refusal>> reasons = List.of();
    private @Nullable Failure failure;

    public Refusal(Kind kind, String message) {
        this(kind, message, null);
    }

    /** @param item for which a condition has failed, if the client wants to see it */
    public Refusal(Kind kind, String message, @Nullable Item item) {
        super(message, null, false, false);
        this.kind = kind;
        this.item = item;
    }

    /** Reports that the store could not carry out a request. */
    public static Refusal of(Failure failure, String detail) {
        Refusal refusal =
                new Refusal(failure.reported() == Failure.OVERLOADED ? Kind.THROTTLING : Kind.UNAVAILABLE, detail);
        refusal.failure = failure;
        return refusal;
    }

    /** @param reasons for each operation of a transaction; empty for those that would have succeeded */
    public static Refusal canceled(List<Optional<Refusal>> reasons) {
        Refusal refusal = new Refusal(
                Kind.TRANSACTION_CANCELED,
                "Transaction cancelled, please refer cancellation reasons for specific reasons "
                        + reasons.stream().map(Refusal::codeOf).toList());
        refusal.reasons = reasons;
        return refusal;
    }

    public static String codeOf(Optional<Refusal> reason) {
        return reason.map(Refusal::code).orElse("None");
    }

    /** The short name of this error in a transaction or a batch of statements. */
    public String code() {
        return switch (kind) {
            case CONDITION_FAILED -> "ConditionalCheckFailed";
            case DUPLICATE_ITEM -> "DuplicateItem";
            case NOT_FOUND -> "ResourceNotFound";
            case THROTTLING -> "ThrottlingError";
            default -> "ValidationError";
        };
    }

    public List<Optional<Refusal>> reasons() {
        return reasons;
    }

    public static Refusal invalid(String message) {
        return new Refusal(Kind.VALIDATION, message);
    }

    public static Refusal invalidParameter(String message) {
        return invalid("One or more parameter values were invalid: " + message);
    }

    /** Refuses JSON of another shape than the API has at this place. */
    public static Refusal unexpected(JsonNode json, String wanted) {
        String message = switch (json.getNodeType()) {
            case ARRAY -> "Start of list found where not expected";
            case OBJECT -> "Start of structure or map found where not expected";
            case BOOLEAN -> (json.asBoolean() ? "TRUE" : "FALSE") + "_VALUE cannot be converted to " + wanted;
            default -> json.getNodeType() + "_VALUE cannot be converted to " + wanted;
        };
        return new Refusal(Kind.SERIALIZATION, message);
    }

    /** Returns null unless the store has failed. */
    public @Nullable Failure failure() {
        return failure;
    }

    public Kind kind() {
        return kind;
    }

    public @Nullable Item item() {
        return item;
    }
}
