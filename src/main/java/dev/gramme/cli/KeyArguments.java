package dev.gramme.cli;

import dev.gramme.api.KeyName;
import dev.gramme.model.table.Table;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.table.NamedBucket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The picocli mixin for {@code BUCKET KEY [--sort SORT]}, which names a key or one of the sorted records beneath it.
 */
public final class KeyArguments {
    public static final String SORT_HELP = "Sort key of a record under KEY. The bucket must have records enabled.";

    @Parameters(index = "0", paramLabel = "BUCKET", description = TableFlag.NAME_HELP)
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

    @Mixin
    public TableFlag tableFlag = new TableFlag();

    public NamedBucket forReading(RestClient nodes, Duration timeout) {
        // A usage error comes before any request.
        sortKey();
        return tableFlag.forReading(bucket, nodes, timeout);
    }

    public NamedBucket forWriting(RestClient nodes, Duration timeout) {
        sortKey();
        return tableFlag.forWriting(bucket, nodes, timeout);
    }

    /**
     * Returns the percent-encoded path {@code /v1/PLACE/BUCKET/KEY}, followed by {@code /SORT} for a record.
     *
     * @param place the resource, such as {@code kv} or {@code explain}
     */
    public String path(String place, NamedBucket in) {
        if (in.table() instanceof Table table && (sort == null) != (table.key().range() == null)) {
            throw sortAs.usageError("The " + in.text()
                    + (sort == null ? " has a sort key. Give it with --sort." : " has no sort key. Leave out --sort."));
        }
        return RestPaths.path(
                place, in.bucket(), in.key(key).array(), in.sortKey(sortKey()).array());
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
