package dev.gramme.cli.kv;

import dev.gramme.cli.KeyArguments;
import dev.gramme.model.table.StoredItems;
import dev.gramme.tools.table.NamedBucket;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme put}: writes one value. {@link WriteCommand} sends the request and reports the outcome. */
@Command(
        name = "put",
        description = {"Write a value.", "The value is an argument, a file, or standard input ('-')."},
        exitCodeList = {
            "0:written",
            "1:the condition failed: nothing was written",
            "4:failed: nothing was written",
            "5:indeterminate: the value may have been written"
        })
public final class PutCommand extends WriteCommand {
    /** Limits the memory that a mistake can take. Servers accept far less by default. */
    private static final int MAX_BYTES = 64 << 20;

    @Mixin
    private KeyArguments key = new KeyArguments();

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value, or '-' to read it from standard input.")
    private @Nullable String value;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the value from this file.")
    private @Nullable Path file;

    @Option(
            names = {"-t", "--content-type"},
            paramLabel = "TYPE",
            defaultValue = "text/plain;charset=UTF-8",
            description = "Media type of the value (default: ${DEFAULT-VALUE}).")
    private String contentType = "";

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description = "Seconds until the value expires, or 'never' (default: set by the bucket).")
    private @Nullable String ttl;

    @Option(
            names = "--if-absent",
            description = "Write only if the key has no value. This is guaranteed only in a strong bucket.")
    private boolean isIfAbsent;

    @Mixin
    private ContextFlag context = new ContextFlag();

    @Override
    public Integer call() throws IOException {
        byte[] given = body();
        NamedBucket bucket = target(key);
        byte[] body = bucket.stored(given);
        return send(key, bucket, "written", request -> {
            if (ttl != null) {
                request.header("Gramme-Ttl", ttl);
            }
            if (isIfAbsent) {
                request.header("If-None-Match", "*");
            }
            return context.addTo(request)
                    .header("Content-Type", bucket.table() == null ? contentType : StoredItems.CONTENT_TYPE)
                    .PUT(HttpRequest.BodyPublishers.ofByteArray(body));
        });
    }

    private byte[] body() throws IOException {
        if (file != null && value == null) {
            try (InputStream in = Files.newInputStream(file)) {
                return bounded(in, file.toString());
            }
        }
        if (value == null || file != null) {
            throw usageError("Give either VALUE, where '-' means standard input, or --file");
        }
        return value.equals("-") ? bounded(System.in, "standard input") : value.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] bounded(InputStream in, String name) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IOException(
                    name + " is larger than " + (MAX_BYTES >> 20) + " MiB, which is too large for a value");
        }
        return bytes;
    }
}
