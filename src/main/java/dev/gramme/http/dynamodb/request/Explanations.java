package dev.gramme.http.dynamodb.request;

import dev.gramme.http.ProblemReply;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.request.Failure;
import dev.gramme.model.table.Refusal;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.failures.Explained;
import dev.gramme.runtime.failures.FailureType;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Explains the errors of DynamoDB's API for the doctor, in the REST API's types where these fit. */
public final class Explanations {
    /** Other operations miss a table while their client waits for its creation or deletion. */
    private static final Pattern USES_ITEMS =
            Pattern.compile(".*(Items?|Query|Scan|Statement|Transaction|Records|ShardIterator)");

    private static final FailureType NO_TABLE = new FailureType(
            "The table or stream does not exist", "Create it, or correct its name in the application.", true);
    private static final FailureType BAD_SIGNATURE = new FailureType(
            "The AWS credentials are not valid",
            "Give the application the name and current AWS secret of a key made with `--dynamodb`, and check its clock.",
            true);
    private static final FailureType TRIMMED = new FailureType(
            "The stream no longer has these records", "Scan the table, and continue with a new iterator.", true);

    private Explanations() {}

    /** Returns null for an expected answer, such as a failed condition. */
    public static @Nullable Explained of(Throwable failure, String operation) {
        return switch (failure) {
            case ProblemException known -> known.problem().explained();
            case Refusal refusal -> ofRefusal(refusal, operation);
            case RefusedChangeException refused -> as(ProblemKind.CHANGE_REFUSED, failure);
            case NotReadyException starting -> as(ProblemKind.NOT_READY, failure);
            default -> Problem.of(ProblemKind.INTERNAL, "").explained();
        };
    }

    private static @Nullable Explained ofRefusal(Refusal refusal, String operation) {
        String detail = String.valueOf(refusal.getMessage());
        if (refusal.failure() instanceof Failure failure) {
            return ProblemReply.of(failure, detail).explained();
        }
        return switch (refusal.kind()) {
            case CONDITION_FAILED,
                    DUPLICATE_ITEM,
                    IN_USE,
                    TABLE_NOT_FOUND,
                    BACKUP_NOT_FOUND,
                    EXPORT_NOT_FOUND,
                    IMPORT_NOT_FOUND,
                    GLOBAL_TABLE_NOT_FOUND,
                    POLICY_NOT_FOUND -> null;
            case NOT_FOUND -> USES_ITEMS.matcher(operation).matches() ? new Explained(NO_TABLE, "") : null;
            case TRANSACTION_CANCELED ->
                refusal.reasons().stream()
                        .flatMap(reason -> reason.map(why -> ofRefusal(why, operation)).stream())
                        .findFirst()
                        .orElse(null);
            case MISSING_TOKEN, INCOMPLETE_SIGNATURE, INVALID_SIGNATURE, UNRECOGNIZED_CLIENT ->
                new Explained(BAD_SIGNATURE, detail);
            case TRIMMED -> new Explained(TRIMMED, "");
            case VALIDATION, SERIALIZATION, UNKNOWN_OPERATION, LIMIT_EXCEEDED -> as(ProblemKind.BAD_REQUEST, refusal);
            case ACCESS_DENIED -> as(ProblemKind.RIGHT_MISSING, refusal);
            case TOKEN_REUSED -> as(ProblemKind.IDEMPOTENCY_KEY_REUSED, refusal);
            case TOO_LARGE -> as(ProblemKind.BODY_TOO_LARGE, refusal);
            case THROTTLING -> as(ProblemKind.OVERLOADED, refusal);
            case INTERNAL -> as(ProblemKind.INDETERMINATE, refusal);
            case UNAVAILABLE -> as(ProblemKind.UNAVAILABLE, refusal);
        };
    }

    private static @Nullable Explained as(ProblemKind kind, Throwable failure) {
        return Problem.of(kind, String.valueOf(failure.getMessage())).explained();
    }
}
