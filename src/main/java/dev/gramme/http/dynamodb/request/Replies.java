package dev.gramme.http.dynamodb.request;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.WireItems;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.failures.Explained;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Builds the HTTP answers of DynamoDB's API, and translates Gramme's failures into AWS's error types, by which the SDKs
 * decide whether to retry.
 */
public final class Replies {
    private static final Logger LOG = Logger.getLogger(Replies.class);
    private static final String TYPE = "application/x-amz-json-1.0";

    /** Error messages are cut at this length, because some quote the request. */
    private static final int MAX_MESSAGE_CHARACTERS = 1 << 16;

    private Replies() {}

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static String cut(String text, int mostCharacters) {
        return text.length() <= mostCharacters ? text : text.substring(0, mostCharacters) + "...";
    }

    /** @param body as it is sent. SDKs verify the checksum before they decompress it */
    public static Reply ok(byte[] body) {
        return reply(Reply.of(200, Reply.Ending.OK), body);
    }

    /** @param failure null if the refusal is an expected answer */
    public static Reply of(Refusal refusal, @Nullable Explained failure) {
        Refusal.Kind kind = refusal.kind();
        // SDKs read the message of this error from a member with a capital letter.
        ObjectNode error = describe(
                refusal,
                kind == Refusal.Kind.TRANSACTION_CANCELED ? "Message" : "message",
                object().put("__type", kind.type));
        for (Optional<Refusal> reason : refusal.reasons()) {
            ObjectNode json =
                    error.withArrayProperty("CancellationReasons").addObject().put("Code", Refusal.codeOf(reason));
            reason.ifPresent(why -> describe(why, "Message", json));
        }
        Reply.Ending ending = switch (kind) {
            case INTERNAL -> Reply.Ending.INDETERMINATE;
            case UNAVAILABLE, THROTTLING -> Reply.Ending.FAILED;
            default -> Reply.Ending.REJECTED;
        };
        return reply(
                Reply.of(kind.status, ending, failure), StoredItems.bytes(error).array());
    }

    /**
     * Adds the refusal's text to {@code json}, and the stored item if the refusal has one.
     *
     * @param message the name of the member for the text
     */
    public static ObjectNode describe(Refusal refusal, String message, ObjectNode json) {
        json.put(message, cut(String.valueOf(refusal.getMessage()), MAX_MESSAGE_CHARACTERS));
        Item item = refusal.item();
        return item == null ? json : json.set("Item", WireItems.json(item));
    }

    private static Reply reply(Reply empty, byte[] body) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return empty.body(TYPE, body)
                .header("x-amzn-RequestId", new UUID(random.nextLong(), random.nextLong()).toString())
                .header("x-amz-crc32", Long.toString(checksum(body)));
    }

    public static long checksum(byte[] bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return crc.getValue();
    }

    public static boolean isAboutAccess(Refusal refusal) {
        return switch (refusal.kind()) {
            case MISSING_TOKEN, INCOMPLETE_SIGNATURE, INVALID_SIGNATURE, UNRECOGNIZED_CLIENT, ACCESS_DENIED -> true;
            default -> false;
        };
    }

    public static Refusal refusalOf(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return switch (failure) {
            case Refusal refusal -> refusal;
            case RefusedChangeException refused -> beyondDocuments(message);
            case NotReadyException starting -> new Refusal(Refusal.Kind.UNAVAILABLE, message);
            case ProblemException problem ->
                new Refusal(kindOf(problem.problem().kind()), message);
            default -> {
                LOG.error("unexpected failure while answering a request of DynamoDB's API", failure);
                yield new Refusal(Refusal.Kind.INTERNAL, "The node failed unexpectedly; its log has the cause.");
            }
        };
    }

    /** An always-writable table stores its items as merging JSON documents, which have tighter limits than DynamoDB. */
    private static Refusal beyondDocuments(String detail) {
        return Refusal.invalid(
                "An item of an always-writable table has up to 4,096 values and 1 MiB of JSON, a path has up to 1,000"
                        + " bytes, and ADD needs numbers with up to 20 digits before and after the point. This write"
                        + " exceeds these limits: " + detail);
    }

    private static Refusal.Kind kindOf(ProblemKind problem) {
        return switch (problem) {
            case RIGHT_MISSING, NO_VALID_KEY -> Refusal.Kind.ACCESS_DENIED;
            case TOO_MANY_REQUESTS, OVERLOADED -> Refusal.Kind.THROTTLING;
            case BODY_TOO_LARGE -> Refusal.Kind.TOO_LARGE;
            default -> problem.status() < 500 ? Refusal.Kind.VALIDATION : Refusal.Kind.UNAVAILABLE;
        };
    }
}
