package dev.gramme.tools.location;

import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.xml.builder.Xml;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes an object for {@link S3Prefix}: with one PUT if it is small, and otherwise as a multipart upload. Only one
 * part is in memory, and the object appears at the commit.
 */
final class S3Upload implements Upload {
    /** S3's limit. */
    static final int MAX_PARTS = 10_000;

    private static final int MIN_PART_BYTES = 5 << 20;
    private static final int PARTS_PER_DOUBLING = 1_250;

    /** Enough for 78 GiB. Larger parts would not fit into a small heap. */
    private static final int EQUAL_PART_BYTES = 8 << 20;

    private final S3Bucket bucket;
    private final String key;
    private final ByteArrayOutputStream part = new ByteArrayOutputStream();
    private final List<String> partTags = new ArrayList<>();
    private long sizeBytes;
    /** The id of the multipart upload in progress; null before its first part, and after it has ended. */
    private @Nullable String id;

    S3Upload(S3Bucket bucket, String key) {
        this.bucket = bucket;
        this.key = key;
    }

    /** S3 requires 5 MiB. The total is not known in advance, so the parts grow, and 10,000 of them hold over 1 TiB. */
    static int partBytes(int partsBefore, boolean mustBeEqual) {
        return mustBeEqual ? EQUAL_PART_BYTES : MIN_PART_BYTES << (partsBefore / PARTS_PER_DOUBLING);
    }

    @Override
    public OutputStream out() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                append(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                append(bytes, offset, length);
            }
        };
    }

    private void append(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (part.size() == partBytes(partTags.size(), bucket.needsEqualParts())) {
                sendPart();
            }
            int fitting = Math.min(length - done, partBytes(partTags.size(), bucket.needsEqualParts()) - part.size());
            part.write(bytes, offset + done, fitting);
            done += fitting;
        }
        sizeBytes += length;
    }

    private void sendPart() throws IOException {
        if (partTags.size() == MAX_PARTS) {
            throw new IOException(
                    bucket.describe(key) + " is too large for one upload. Write it to a local file instead");
        }
        if (id == null) {
            Response begun = bucket.send(
                    HttpMethod.POST, key, request -> request.query("uploads").requestBody(""));
            id = bucket.parse(begun, answer -> answer.content("UploadId"));
        }
        byte[] body = part.toByteArray();
        Response sent = bucket.send(
                HttpMethod.PUT,
                key,
                request -> S3Bucket.withBody(request, body)
                        .query("partNumber", Integer.toString(partTags.size() + 1))
                        .query("uploadId", id));
        partTags.add(bucket.header(sent, "ETag"));
        part.reset();
    }

    @Override
    public void commit() throws IOException {
        if (id == null) {
            bucket.send(HttpMethod.PUT, key, request -> S3Bucket.withBody(request, part.toByteArray()));
            return;
        }
        sendPart();
        Xml parts = Xml.create("CompleteMultipartUpload").attribute("xmlns", "http://s3.amazonaws.com/doc/2006-03-01/");
        for (int i = 0; i < partTags.size(); i++) {
            parts.element("Part")
                    .element("ETag")
                    .content(partTags.get(i))
                    .up()
                    .element("PartNumber")
                    .content(Integer.toString(i + 1));
        }
        Response answer = bucket.send(
                HttpMethod.POST,
                key,
                request -> request.query("uploadId", id).requestBody(parts.toString()),
                S3Bucket.NOT_FOUND);
        // The upload is unknown if an earlier attempt has completed it, but also if somebody has aborted it.
        if (!answer.isOk() && !exists()) {
            throw new IOException("the upload of " + bucket.describe(key) + " was aborted. Run the command again");
        }
        id = null;
    }

    private boolean exists() throws IOException {
        Response found = bucket.send(HttpMethod.HEAD, key, request -> request, S3Bucket.NOT_FOUND);
        return found.isOk() && bucket.header(found, "Content-Length").equals(Long.toString(sizeBytes));
    }

    @Override
    public void close() throws IOException {
        if (id != null) {
            abort(bucket, key, id);
            id = null;
        }
    }

    static void abort(S3Bucket bucket, String key, String id) throws IOException {
        bucket.send(HttpMethod.DELETE, key, request -> request.query("uploadId", id), S3Bucket.NOT_FOUND);
    }
}
