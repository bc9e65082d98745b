package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.KeyLock;
import dev.gramme.protocol.message.TransactionMessage;

/**
 * Encodes the two messages for the recovery of abandoned transactions: {@code Working}, with the transactions that the
 * sender is still busy with, and {@code Overdue}, with locks that have been held for too long. The first byte tells
 * them apart.
 *
 * <p>A lock is encoded as its key, the transaction's name, the attempt's dot and its own dot.
 */
final class TransactionCodec {
    private static final int WORKING = 0;
    private static final int OVERDUE = 1;

    private TransactionCodec() {}

    static void write(ByteWriter out, TransactionMessage message) {
        switch (message) {
            case TransactionMessage.Working working ->
                out.u8(WORKING).list(working.attempts(), attempt -> write(out, attempt));
            case TransactionMessage.Overdue overdue ->
                out.u8(OVERDUE).list(overdue.locks(), locked -> write(out, locked));
        }
    }

    private static void write(ByteWriter out, TransactionMessage.Attempt attempt) {
        // An attempt without a dot stands for all attempts, and is sent by a node that recovers the transaction.
        out.bytes(attempt.transaction()).optional(attempt.dot(), dot -> CommandCodec.writeDot(out, dot));
    }

    private static void write(ByteWriter out, TransactionMessage.LockedKey locked) {
        FieldCodec.writeKey(out, locked.key()).bytes(locked.lock().transaction());
        CommandCodec.writeDot(out, locked.lock().attempt());
        CommandCodec.writeDot(out, locked.lock().dot());
    }

    static TransactionMessage read(ByteReader in) {
        return in.count("the kind of a message about transactions", OVERDUE) == WORKING
                ? new TransactionMessage.Working(in.list("attempts", /* leastBytesEach= */ 2, () -> readAttempt(in)))
                : new TransactionMessage.Overdue(in.list("locks", /* leastBytesEach= */ 2, () -> readLockedKey(in)));
    }

    private static TransactionMessage.Attempt readAttempt(ByteReader in) {
        return new TransactionMessage.Attempt(
                in.bytes("a transaction"), in.flag("one attempt") ? CommandCodec.readDot(in) : null);
    }

    private static TransactionMessage.LockedKey readLockedKey(ByteReader in) {
        return new TransactionMessage.LockedKey(
                FieldCodec.readKey(in),
                new KeyLock(in.bytes("a transaction"), CommandCodec.readDot(in), CommandCodec.readDot(in)));
    }
}
