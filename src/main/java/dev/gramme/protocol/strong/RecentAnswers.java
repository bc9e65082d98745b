package dev.gramme.protocol.strong;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.RetryWindow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The results that a strong key keeps for retries, where it can't derive them from its current value. An example is the
 * old item that a DynamoDB delete has returned. It keeps the latest {@value #MAX_BYTES} bytes. Each request drops those
 * that are older than {@link RetryWindow#strongMillis}.
 *
 * <p>An answer for which there is no room leaves a <em>fingerprint</em>, by which its proposer finds it among its
 * {@link ProposedAnswers}. That is stored as an empty answer to no request.
 *
 * <p>The key also stores its {@link RecentRequests}, in rows of 16 bytes: the hash of an idempotency key (8), a time
 * (4), and 4 further bytes. The answers are stored in front of those rows, and disguised as such. They are encoded one
 * after the other, and cut into pieces of 12 bytes, each of which fills a row around a time of 0.
 */
final class RecentAnswers {
    static final int MAX_BYTES = 4_096;

    /** Enough for all commands of one proposal. */
    private static final int MAX_FINGERPRINTS = Round.MAX_COMMANDS;

    private static final int ROW_BYTES = 16;
    private static final int ROW_CONTENT_BYTES = 12;

    /** A hash, a time and a length. */
    private static final int HEAD_BYTES = 14;

    /**
     * @param keyHash of the request's idempotency key
     * @param seconds when the request was carried out, since the epoch
     */
    private record Answer(long keyHash, int seconds, Bytes bytes) {
        Answer asFingerprint() {
            return new Answer(fingerprint(keyHash, bytes), seconds, Bytes.EMPTY);
        }
    }

    /** The oldest comes first. */
    private final List<Answer> answers = new ArrayList<>();

    private final List<Answer> fingerprints = new ArrayList<>();
    private final RetryWindow window;

    RecentAnswers(byte[] encoded, int rows, RetryWindow window) {
        this.window = window;
        ByteWriter content = new ByteWriter(rows * ROW_CONTENT_BYTES);
        for (int at = 0; at < rows * ROW_BYTES; at += ROW_BYTES) {
            content.raw(encoded, at, Long.BYTES).raw(encoded, at + ROW_CONTENT_BYTES, Integer.BYTES);
        }
        ByteReader in = new ByteReader(content.array(), 0, content.size());
        try {
            // The rest is padding.
            while (in.remaining() >= ROW_CONTENT_BYTES) {
                Answer answer = new Answer(in.int64("hash"), in.int32("time"), in.bytes("answer"));
                (answer.bytes.isEmpty() ? fingerprints : answers).add(answer);
            }
        } catch (MalformedException alteredByFault) {
            // A fault has damaged the stored answers. Throwing would make the key unusable, so drop them. Retries then
            // lack their results, but the key still remembers the requests, and none acts twice.
            answers.clear();
        }
    }

    /** Returns how many rows at the front of a key's encoded requests hold answers, which their time of 0 shows. */
    static int rowsIn(byte[] encoded) {
        int rows = 0;
        while ((rows + 1) * ROW_BYTES <= encoded.length
                && new ByteReader(encoded, rows * ROW_BYTES + Long.BYTES, Integer.BYTES).int32("time") == 0) {
            rows++;
        }
        return rows;
    }

    boolean isEmpty() {
        return answers.isEmpty() && fingerprints.isEmpty();
    }

    private static long fingerprint(long keyHash, Bytes answer) {
        return Hashes.mix(keyHash) ^ Hashes.fnv(answer);
    }

    /** Returns empty bytes if there is no answer. */
    Bytes of(long keyHash, ProposedAnswers proposed) {
        for (Bytes candidate : proposed.all()) {
            long wanted = fingerprint(keyHash, candidate);
            if (fingerprints.stream().anyMatch(each -> each.keyHash == wanted)) {
                return candidate;
            }
        }
        return answers.stream()
                .filter(answer -> answer.keyHash == keyHash)
                .map(Answer::bytes)
                .findFirst()
                .orElse(Bytes.EMPTY);
    }

    /** An answer from a clock that was far ahead counts as old too, or it would stay until that time. */
    void dropOld(int nowSeconds) {
        Predicate<Answer> isOld = old -> Math.abs(nowSeconds - old.seconds) > window.strongSeconds();
        answers.removeIf(isOld);
        fingerprints.removeIf(isOld);
    }

    /** The times, in milliseconds, of the answers that hold more than an expiry. */
    LongStream timesOfValues() {
        return answers.stream()
                .filter(answer -> answer.bytes.size() > Long.BYTES)
                .mapToLong(answer -> answer.seconds * 1_000L);
    }

    /** @param kept what to store of {@code whole}, if there is room */
    void add(long keyHash, int nowSeconds, Bytes whole, Bytes kept) {
        dropOld(nowSeconds);
        // The same idempotency key is tried again after a refusal.
        answers.removeIf(old -> old.keyHash == keyHash);
        boolean fits = HEAD_BYTES + kept.size() <= MAX_BYTES;
        if (fits && !kept.isEmpty()) {
            answers.add(new Answer(keyHash, nowSeconds, kept));
        }
        if (!fits || kept.size() < whole.size()) {
            fingerprints.add(new Answer(keyHash, nowSeconds, whole).asFingerprint());
        }
    }

    /**
     * Drops the oldest answers and fingerprints for which there is no room. {@code isItem} says that the key holds a
     * DynamoDB item, whose answers are results and never bare expiries.
     */
    void trim(boolean isItem) {
        int size = 0;
        for (Answer answer : answers) {
            size += HEAD_BYTES + answer.bytes.size();
        }
        while (size > MAX_BYTES) {
            Answer oldest = answers.removeFirst();
            size -= HEAD_BYTES + oldest.bytes.size();
            // An evicted answer leaves a fingerprint, unless it is only the 8 bytes of an expiry. A lease that is
            // renewed often has many of those, and their fingerprints would double the size of its answers.
            if (isItem || oldest.bytes.size() > Long.BYTES) {
                fingerprints.add(oldest.asFingerprint());
            }
        }
        while (fingerprints.size() > MAX_FINGERPRINTS) {
            fingerprints.removeFirst();
        }
    }

    ByteWriter encode() {
        ByteWriter content = new ByteWriter(256);
        Stream.concat(fingerprints.stream(), answers.stream())
                .forEach(answer ->
                        content.int64(answer.keyHash).int32(answer.seconds).bytes(answer.bytes));
        while (content.size() % ROW_CONTENT_BYTES != 0) {
            content.u8(0);
        }
        ByteWriter rows = new ByteWriter(2 * content.size());
        for (int at = 0; at < content.size(); at += ROW_CONTENT_BYTES) {
            rows.raw(content.array(), at, Long.BYTES).int32(0).raw(content.array(), at + Long.BYTES, Integer.BYTES);
        }
        return rows;
    }
}
