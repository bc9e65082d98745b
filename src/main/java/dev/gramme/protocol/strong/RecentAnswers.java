package dev.gramme.protocol.strong;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The results that a strong key keeps for retries, where it can't derive them from its current value. An example is the
 * old item that a DynamoDB delete has returned. It keeps the latest {@value #MAX_BYTES} bytes. Each request drops those
 * that are older than {@value RecentRequests#ALL_SECONDS} seconds.
 *
 * <p>The key also stores its {@link RecentRequests}, in rows of 16 bytes: the hash of an idempotency key (8), a time
 * (4), and 4 further bytes. The answers are stored in front of those rows, and disguised as such. They are encoded one
 * after the other, and cut into pieces of 12 bytes, each of which fills a row around a time of 0. So a node with an
 * older version of Gramme takes them for requests from 1970 and drops them, but keeps all real requests.
 */
final class RecentAnswers {
    static final int MAX_BYTES = 4_096;

    private static final int ROW_BYTES = 16;
    private static final int ROW_CONTENT_BYTES = 12;

    /** A hash, a time and a length. */
    private static final int HEAD_BYTES = 14;

    /**
     * @param keyHash of the request's idempotency key
     * @param seconds when the request was carried out, since the epoch
     */
    private record Answer(long keyHash, int seconds, Bytes bytes) {}

    /** The oldest comes first. */
    private final List<Answer> answers = new ArrayList<>();

    RecentAnswers(byte[] encoded, int rows) {
        ByteWriter content = new ByteWriter(rows * ROW_CONTENT_BYTES);
        for (int at = 0; at < rows * ROW_BYTES; at += ROW_BYTES) {
            content.raw(encoded, at, Long.BYTES).raw(encoded, at + ROW_CONTENT_BYTES, Integer.BYTES);
        }
        ByteReader in = new ByteReader(content.array(), 0, content.size());
        try {
            // The rest is padding.
            while (in.remaining() >= ROW_CONTENT_BYTES) {
                answers.add(new Answer(in.int64("hash"), in.int32("time"), in.bytes("answer")));
            }
        } catch (MalformedException alteredByFault) {
            // The key stays usable: its requests still act once.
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
        return answers.isEmpty();
    }

    /** Returns empty bytes if there is no answer. */
    Bytes of(long keyHash) {
        return answers.stream()
                .filter(answer -> answer.keyHash == keyHash)
                .map(Answer::bytes)
                .findFirst()
                .orElse(Bytes.EMPTY);
    }

    void add(long keyHash, int nowSeconds, Bytes bytes) {
        answers.removeIf(
                old -> old.keyHash == keyHash || Math.abs(nowSeconds - old.seconds) > RecentRequests.ALL_SECONDS);
        if (!bytes.isEmpty() && HEAD_BYTES + bytes.size() <= MAX_BYTES) {
            answers.add(new Answer(keyHash, nowSeconds, bytes));
            int size = answers.stream()
                    .mapToInt(each -> HEAD_BYTES + each.bytes.size())
                    .sum();
            while (size > MAX_BYTES) {
                size -= HEAD_BYTES + answers.removeFirst().bytes.size();
            }
        }
    }

    ByteWriter encode() {
        ByteWriter content = new ByteWriter(256);
        answers.forEach(
                answer -> content.int64(answer.keyHash).int32(answer.seconds).bytes(answer.bytes));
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
