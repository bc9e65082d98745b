package dev.gramme.protocol.strong;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.ContextCodec;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.RetryWindow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The requests that a strong key has carried out or refused lately, by their idempotency keys. They are part of the
 * state on which the key's replicas agree, so a retry has no second effect, whichever replica carries it out.
 *
 * <p>A key remembers every request for some seconds, and its latest ones for a day ({@link RetryWindow}). It takes no
 * further requests rather than forget one early.
 *
 * <p>Each entry has 16 bytes: the hash of the idempotency key (8), the time in seconds since the epoch (4), a digest of
 * the request (3), and its result (1). The oldest entry comes first. In front of all entries are the
 * {@link RecentAnswers}, the data that some of the requests have returned.
 *
 * <p>One entry stands for the last transaction that wrote the key, and has the time of that version in place of a hash.
 * A restore needs it to tell which of two states is the later one. No request matches it.
 */
final class RecentRequests {

    static final int MAX_REQUESTS = 65_536;

    private static final long DAY_SECONDS = RetryWindow.DAY_MILLIS / 1_000;
    private static final int ENTRY_BYTES = 16;
    private static final int DIGEST_MASK = 0xFFFFFF;
    /** The last byte of a transaction's entry. */
    private static final byte COMMITTED = 0x7F;

    /** The order of the constants is part of the stored format. */
    enum Result {
        DONE,
        CONDITION_FAILED,
        CHANGE_REFUSED
    }

    /**
     * @param isSame whether the digest is that of the request at hand
     * @param answer empty if none is remembered
     */
    record Earlier(Result result, boolean isSame, Bytes answer) {}

    private ByteWriter entries;
    private final RecentAnswers answers;
    private final RetryWindow window;
    private final int nowSeconds;

    /** Takes over the entries that must still be remembered. */
    RecentRequests(Bytes encoded, RetryWindow window, long wallMillis) {
        this.window = window;
        this.nowSeconds = (int) (wallMillis / 1_000);
        byte[] all = encoded.array();
        int size = all.length / ENTRY_BYTES;
        int first = RecentAnswers.rowsIn(all);
        this.answers = new RecentAnswers(all, first, window);
        // Skip the expired entries. The latest ones last for a day, and all others only for the short window.
        while (first < size
                && ageSeconds(all, first)
                        > (size - first > window.strongRequests() ? window.strongSeconds() : DAY_SECONDS)) {
            first++;
        }
        int keptBytes = (size - first) * ENTRY_BYTES;
        this.entries = new ByteWriter(keptBytes + 4 * ENTRY_BYTES).raw(all, first * ENTRY_BYTES, keptBytes);
    }

    /**
     * Returns the age of an entry, or how far it lies in the future. A proposer whose clock was far ahead may have
     * written it. Entries expire from the front, so unless it counted as old, it would keep all later ones from
     * expiring.
     */
    private int ageSeconds(byte[] all, int index) {
        return Math.abs(
                nowSeconds - new ByteReader(all, index * ENTRY_BYTES + Long.BYTES, Integer.BYTES).int32("time"));
    }

    /**
     * Whether a request of this age may have been dropped, by a proposer whose clock is ahead. Not finding it then
     * proves nothing, and applying it could be the second time. Only a busy key, which has more requests than it keeps
     * for a day, forgets within the short window.
     */
    boolean mayHaveForgotten(long ageMillis) {
        boolean isBusy = entries.size() >= window.strongRequests() * ENTRY_BYTES;
        return ageMillis + window.skewMillis() > (isBusy ? window.strongMillis() : RetryWindow.DAY_MILLIS);
    }

    boolean isFull() {
        return entries.size() >= MAX_REQUESTS * ENTRY_BYTES;
    }

    /**
     * Returns the earlier request with the same idempotency key; null if none is remembered. A refusal counts only for
     * the very same request, so a client may try again with another condition. A success counts for any request, so
     * that the reuse of its key is noticed.
     */
    @Nullable
    Earlier find(PutCommand command, ProposedAnswers proposed) {
        long keyHash = ReplacedWrite.hash(command.action().idempotencyKey());
        ByteReader in = new ByteReader(entries.array(), 0, entries.size());
        Earlier found = null;
        while (in.remaining() > 0) {
            long hash = in.int64("hash");
            // The cast keeps the entry's last four bytes: the digest and the result.
            int rest = (int) in.int64("time, digest and result");
            if (hash == keyHash) {
                // A last byte that is no Result, such as COMMITTED, must not throw and so make the key unusable.
                Result result = Result.values()[Math.min(rest & 0xFF, Result.CHANGE_REFUSED.ordinal())];
                boolean isSame = rest >>> Byte.SIZE == digest(command, result);
                found = isSame || result == Result.DONE
                        ? new Earlier(result, isSame, answers.of(hash, proposed))
                        : found;
            }
        }
        return found;
    }

    /**
     * @param answer empty if a retry needs none
     * @param kept the part of the answer that is worth its room in the state
     */
    void add(PutCommand command, Result result, Bytes answer, Bytes kept) {
        long keyHash = ReplacedWrite.hash(command.action().idempotencyKey());
        answers.add(keyHash, nowSeconds, answer, kept);
        answers.trim(/* isItem= */ command.action() instanceof Action.ItemChange);
        entries.int64(keyHash).int32(nowSeconds).int32(digest(command, result) << Byte.SIZE | result.ordinal());
    }

    void dropOldAnswers() {
        answers.dropOld(nowSeconds);
    }

    /** Notes the version that a transaction has written, in place of that of an earlier transaction. */
    void committed(long versionTime) {
        ByteWriter others = new ByteWriter(entries.size() + ENTRY_BYTES);
        for (int at = 0; at < entries.size(); at += ENTRY_BYTES) {
            if (entries.array()[at + ENTRY_BYTES - 1] != COMMITTED) {
                others.raw(entries.array(), at, ENTRY_BYTES);
            }
        }
        entries = others.int64(versionTime).int32(nowSeconds).int32(COMMITTED);
    }

    /** Returns the writes among encoded requests, however old they are by now. */
    static WriteHistory historyOf(Bytes encoded, RetryWindow window) {
        int start = RecentAnswers.rowsIn(encoded.array()) * ENTRY_BYTES;
        ByteReader in = new ByteReader(encoded.array(), start, encoded.size() - start);
        boolean mayHaveForgotten = in.remaining() >= window.strongRequests() * ENTRY_BYTES;
        List<WriteHistory.Write> writes = new ArrayList<>();
        long committedTime = 0;
        long oldestSeconds = Long.MAX_VALUE;
        while (in.remaining() >= ENTRY_BYTES) {
            long hashOrTime = in.int64("hash");
            long seconds = Integer.toUnsignedLong(in.int32("time"));
            byte result = (byte) in.int32("digest and result");
            oldestSeconds = Math.min(oldestSeconds, seconds);
            if (result == COMMITTED) {
                committedTime = Math.max(committedTime, hashOrTime);
            } else if (result == Result.DONE.ordinal()) {
                writes.add(new WriteHistory.Write(hashOrTime, seconds));
            }
        }
        return new WriteHistory(writes, committedTime, mayHaveForgotten ? oldestSeconds : 0);
    }

    /** Also remembers the requests of the key in a backup, so that their retries do not act a second time. */
    void addAll(RecentRequests others) {
        Set<Bytes> all = new LinkedHashSet<>();
        for (byte[] some :
                List.of(others.entries.toBytes().array(), entries.toBytes().array())) {
            for (int at = 0; at + ENTRY_BYTES <= some.length; at += ENTRY_BYTES) {
                all.add(Bytes.of(Arrays.copyOfRange(some, at, at + ENTRY_BYTES)));
            }
        }
        entries = new ByteWriter(all.size() * ENTRY_BYTES);
        all.stream()
                .sorted(Comparator.comparingInt(entry -> -ageSeconds(entry.array(), 0)))
                .forEach(entry -> entries.raw(entry.array(), 0, ENTRY_BYTES));
    }

    /**
     * The digest of a refused request includes its conditions, so that {@link #find} does not repeat the refusal for a
     * request with other ones.
     */
    private static int digest(PutCommand command, Result result) {
        CRC32C crc = command.action().checksum();
        if (command.mode() instanceof Preconditions preconditions && result != Result.DONE) {
            ByteWriter conditions = new ByteWriter(64);
            ContextCodec.writeContext(conditions, command.seen());
            write(preconditions.match(), conditions);
            write(preconditions.noneMatch(), conditions);
            crc.update(conditions.array(), 0, conditions.size());
        }
        return (int) crc.getValue() & DIGEST_MASK;
    }

    private static void write(Preconditions.@Nullable Tags tags, ByteWriter out) {
        out.flag(tags != null);
        if (tags != null) {
            tags.dots().forEach(dot -> out.int64(dot.actor()).int64(dot.counter()));
        }
    }

    Bytes encode() {
        return answers.isEmpty()
                ? entries.toBytes()
                : answers.encode().raw(entries.array(), 0, entries.size()).toBytes();
    }
}
