package dev.gramme.protocol.transaction;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import java.util.Arrays;
import java.util.List;

/**
 * A client's request to read and write several strong keys atomically, with the types of its possible answers.
 *
 * @param name the key of its transaction status, normally derived from the client's idempotency key. Requests with the
 *     same name have one outcome
 * @param digest a hash of the request, which tells a retry from another request with the same name
 * @param operations on different keys of strong buckets
 * @param rememberedMillis for how long a retry gets the same outcome
 */
public record Transaction(
        Bytes name, Bytes digest, List<Operation> operations, int timeoutMillis, long rememberedMillis) {
    public static final int MAX_OPERATIONS = 100;

    /** The limit for all new values together, which the status must hold, and likewise for all that are read. */
    public static final int MAX_BYTES = 8 << 20;

    private static final int HASH_BYTES = 16;

    /**
     * @param command as for a single key, with its conditions as {@link Preconditions}
     * @param writes false if only the outcome of the command counts, as for a read or a check
     */
    public record Operation(KeyCommand command, boolean writes) {
        public static Operation get(Key key) {
            return new Operation(new GetCommand(key, RequestOptions.DEFAULT), /* writes= */ false);
        }

        public Key key() {
            return command.key();
        }
    }

    /** The answer to a transaction. */
    public sealed interface Outcome {}

    /**
     * The transaction has committed, or was refused because an operation has failed. Then nothing was written.
     *
     * @param outcomes of the operations, in their order. Every success is a {@code Written}, even that of a read
     * @param isRepeated whether this answers a retry from the status, which omits large values and error details
     */
    public record Decided(List<PutOutcome> outcomes, boolean isRepeated) implements Outcome {
        public Decided(List<PutOutcome> outcomes) {
            this(outcomes, /* isRepeated= */ false);
        }

        public boolean isCommitted() {
            return outcomes.stream().allMatch(PutOutcome.Written.class::isInstance);
        }
    }

    /** @param mayHaveActed whether the transaction may take effect all the same */
    public record Failed(Failure failure, String detail, boolean mayHaveActed) implements Outcome {}

    /** The values have more than {@link #MAX_BYTES}. Nothing was written. */
    public record TooLarge(String detail) implements Outcome {}

    public Transaction {
        operations = List.copyOf(operations);
        if (operations.stream().map(Operation::key).distinct().count() < operations.size()) {
            throw new IllegalArgumentException("a transaction names a key twice");
        }
    }

    /**
     * A transaction that only reads has a random name and no digest, so no retry looks for its outcomes. Its status
     * then leaves them out, which saves storing the values that it has read.
     */
    boolean mayBeRepeated() {
        return !digest.isEmpty();
    }

    /** Returns the name for an idempotency key. Each client has its own, so none can see another's outcomes. */
    public static Bytes nameOf(String client, Bytes idempotencyKey) {
        return hash(new ByteWriter(64).text(client).bytes(idempotencyKey).toBytes());
    }

    public static Bytes hash(Bytes bytes) {
        return Bytes.of(Arrays.copyOf(bytes.sha256().array(), HASH_BYTES));
    }
}
