package dev.gramme.cli.kv;

import dev.gramme.cli.SortAsFlag;
import dev.gramme.model.table.Table;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.rest.UnusableSettingException;
import dev.gramme.tools.table.NamedBucket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of ls and delete that choose a range of a key's records. */
final class RangeFlags {
    @Option(names = "--from", paramLabel = "SORT", description = "Lower bound of the sort keys (inclusive).")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "SORT", description = "Upper bound of the sort keys (exclusive).")
    private @Nullable String to;

    @Mixin
    SortAsFlag sortAs = new SortAsFlag();

    boolean hasBounds() {
        return from != null || to != null;
    }

    /** Returns the query parameters for the bounds that are given. */
    List<String> parameters(NamedBucket in) {
        List<String> parameters = new ArrayList<>();
        String lower = sortAs.convert("--from", from);
        String upper = sortAs.convert("--to", to);
        if (lower != null) {
            parameters.add("from=" + RestPaths.encode(in.sortKey(lower).array()));
        }
        if (upper != null) {
            parameters.add("to=" + RestPaths.encode(in.sortKey(upper).array()));
        }
        return parameters;
    }

    /** Returns the bounds in words, each with a space before it. */
    String describe() {
        return describe(sortAs.convert("--from", from), sortAs.convert("--to", to));
    }

    static String describe(@Nullable String from, @Nullable String to) {
        return (from == null ? "" : " from \"" + from + '"') + (to == null ? "" : " before \"" + to + '"');
    }

    /** The path of a key's records. */
    static String path(NamedBucket in, String key) {
        if (in.table() instanceof Table table && table.key().range() == null) {
            throw new UnusableSettingException(
                    in.text() + " has no sort key, so a KEY names one item. Get or delete it by its KEY alone");
        }
        return "/v1/kv/" + RestPaths.encodeBucket(in.bucket()) + "/"
                + RestPaths.encode(in.key(key).array()) + "/";
    }
}
