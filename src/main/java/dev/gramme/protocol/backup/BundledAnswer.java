package dev.gramme.protocol.backup;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One HTTP response inside another. The backup command can ask a node for several pages in one HTTP request. The body
 * of the response is then a list of these, each with the status, headers and body that it would have alone. This is not
 * a message between nodes.
 */
public record BundledAnswer(int status, Map<String, String> headers, Bytes body) {
    /**
     * The smallest answer: a byte each for the status, the number of headers, and the length of an empty body. A count
     * that the remaining bytes could not hold is refused, so a corrupt one causes no huge allocation.
     */
    private static final int MIN_BYTES = 3;

    private static final int ESTIMATED_OVERHEAD_BYTES = 256;

    public BundledAnswer {
        headers = Collections.unmodifiableSortedMap(new TreeMap<>(headers));
    }

    public static byte[] encode(List<BundledAnswer> answers) {
        int size = ESTIMATED_OVERHEAD_BYTES;
        for (BundledAnswer each : answers) {
            size += ESTIMATED_OVERHEAD_BYTES + each.body.size();
        }
        ByteWriter out = new ByteWriter(size).count(answers.size());
        for (BundledAnswer each : answers) {
            out.varint(each.status).count(each.headers.size());
            each.headers.forEach((name, value) -> out.text(name).text(value));
            out.bytes(each.body);
        }
        return out.toBytes().array();
    }

    /**
     * Decodes answers from untrusted bytes.
     *
     * @throws MalformedException that says what is wrong
     */
    public static List<BundledAnswer> decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        int size = in.items("answers", MIN_BYTES);
        List<BundledAnswer> answers = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            int status = in.count("status", /* max= */ 999);
            Map<String, String> headers = new TreeMap<>();
            // A header takes at least the two bytes for the lengths of its name and its value.
            for (int left = in.items("headers", /* leastBytesEach= */ 2); left > 0; left--) {
                headers.put(in.text("a header's name"), in.text("a header's value"));
            }
            answers.add(new BundledAnswer(status, headers, in.bytes("body")));
        }
        in.end("the answers");
        return answers;
    }
}
