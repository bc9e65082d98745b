package dev.gramme.cli;

import dev.gramme.api.KeyName;
import dev.gramme.tools.rest.RestPaths;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The picocli mixin for {@code BUCKET KEY [--sort SORT]}, which names a key or one of the sorted records beneath it.
 */
public final class KeyArguments {
    public static final String SORT_HELP = "Sort key of a record under KEY. The bucket must have records enabled.";

    @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
    public String bucket = "";

    @Parameters(
            index = "1",
            paramLabel = "KEY",
            description = "The key, any text. It is percent-encoded automatically.")
    public String key = "";

    @Option(names = "--sort", paramLabel = "SORT", description = SORT_HELP)
    public @Nullable String sort;

    @Mixin
    public SortAsFlag sortAs = new SortAsFlag();

    /**
     * Returns the percent-encoded path {@code /v1/PLACE/BUCKET/KEY}, followed by {@code /SORT} for a record.
     *
     * @param place the resource, such as {@code kv} or {@code explain}
     */
    public String path(String place) {
        return RestPaths.path(place, bucket, utf8(key), utf8(sortKey()));
    }

    public KeyName name() {
        return KeyName.of(bucket, utf8(key), utf8(sortKey()));
    }

    /** Returns the parts with slashes between them, for a message. */
    public String text() {
        return bucket + "/" + key + (sort == null ? "" : "/" + sortKey());
    }

    /** Empty for the value of the key itself. */
    private String sortKey() {
        if (sort == null && sortAs.isGiven()) {
            throw sortAs.usageError("--sort-as has nothing to convert. Name a record with --sort.");
        }
        String converted = sortAs.convert("--sort", sort);
        return converted == null ? "" : converted;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
