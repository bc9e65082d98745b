package dev.gramme.tools.location;

import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import dev.gramme.tools.StateDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Location} in S3 or a compatible store: the objects whose keys begin with a prefix. It relies on S3's strong
 * consistency of reads and listings.
 */
public final class S3Prefix implements Location {
    private final S3Bucket bucket;
    private final String prefix;
    private final Map<String, String> environment;

    /** @param endpoint null for that of AWS's settings in the environment */
    public S3Prefix(Address address, @Nullable String endpoint, Map<String, String> environment) throws IOException {
        this.bucket = new S3Bucket(address.bucket(), endpoint, new AwsSettings(environment));
        this.prefix = address.key().isEmpty() ? "" : address.key() + "/";
        this.environment = environment;
    }

    @Override
    public InputStream open(String name) throws IOException {
        return new S3Download(bucket, prefix + name);
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        return S3Download.range(bucket, prefix + name, offset, length);
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public @Nullable Entry find(String name) throws IOException {
        Response answer = bucket.send(HttpMethod.HEAD, prefix + name, request -> request, S3Bucket.NOT_FOUND);
        return answer.isOk()
                ? new Entry(
                        name,
                        Long.parseLong(bucket.header(answer, "Content-Length")),
                        bucket.time(answer, "Last-Modified"))
                : null;
    }

    @Override
    public List<Entry> list(String folder) throws IOException {
        List<Entry> entries = new ArrayList<>();
        String next = "";
        do {
            next = listPage(prefix + folder, next, entries);
        } while (!next.isEmpty());
        entries.sort(Comparator.comparing(Entry::name));
        return entries;
    }

    /** Adds up to 1,000 entries, and returns the token of the next page; empty after the last one. */
    private String listPage(String folder, String token, List<Entry> entries) throws IOException {
        Response answer = bucket.send(
                HttpMethod.GET,
                "",
                request -> (token.isEmpty() ? request : request.query("continuation-token", token))
                        .query("list-type", "2")
                        .query("delimiter", "/")
                        .query("prefix", folder));
        return bucket.parse(answer, page -> {
            for (XmlElement object : page.childrenWithName("Contents")) {
                String key = object.content("Key");
                // Consoles show a folder by creating an object with its name.
                if (!key.endsWith("/")) {
                    entries.add(new Entry(
                            key.substring(key.lastIndexOf('/') + 1),
                            Long.parseLong(object.content("Size")),
                            Instant.parse(object.content("LastModified"))));
                }
            }
            return page.content("IsTruncated").equals("true") ? page.content("NextContinuationToken") : "";
        });
    }

    @Override
    public Upload create(String name) {
        return new S3Upload(bucket, prefix + name);
    }

    @Override
    public void delete(String name) throws IOException {
        bucket.send(HttpMethod.DELETE, prefix + name, request -> request, S3Bucket.NOT_FOUND);
    }

    @Override
    public boolean sync(String folder) {
        return true;
    }

    /** One page of the listing is enough, because a writer leaves only a few uploads. */
    @Override
    public void discardUploads(String folder) throws IOException {
        Response answer = bucket.send(
                HttpMethod.GET,
                "",
                request -> request.query("prefix", prefix + folder).query("uploads"));
        Map<String, String> keysById = bucket.parse(
                answer,
                page -> page.childrenWithName("Upload").stream()
                        .collect(Collectors.toMap(
                                upload -> upload.content("UploadId"), upload -> upload.content("Key"))));
        for (Map.Entry<String, String> upload : keysById.entrySet()) {
            S3Upload.abort(bucket, upload.getValue(), upload.getKey());
        }
    }

    @Override
    public @Nullable Lock tryLock() throws IOException {
        return LeaseLock.tryAcquire(this);
    }

    @Override
    public Path workDirectory() {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return Files.createDirectories(StateDirectory.of(name -> environment.getOrDefault(name, ""))
                    .orElse(temporary));
        } catch (IOException readOnlyHome) {
            return temporary;
        }
    }

    @Override
    public String describe(String name) {
        return bucket.describe(prefix + name);
    }
}
