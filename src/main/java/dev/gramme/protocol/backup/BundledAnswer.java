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
    /** The status, the number of headers, and an empty body. */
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
            int status = in.count("status", 999);
            Map<String, String> headers = new TreeMap<>();
            for (int left = in.items("headers", 2); left > 0; left--) {
                headers.put(in.text("a header's name"), in.text("a header's value"));
            }
            answers.add(new BundledAnswer(status, headers, in.bytes("body")));
        }
        in.end("the answers");
        return answers;
    }
}
