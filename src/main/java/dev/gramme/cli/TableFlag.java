package dev.gramme.cli;

import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.UnusableSettingException;
import dev.gramme.tools.table.NamedBucket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin that decides whether a name is that of a bucket or of a DynamoDB table. */
public final class TableFlag {
    public static final String NAME_HELP = "Name of the bucket or table.";

    @Option(
            names = "--table",
            negatable = true,
            description =
                    "Whether BUCKET names a DynamoDB table. By default it does if such a table exists and no such bucket"
                            + " does, but only --table lets a command change a table.")
    private @Nullable Boolean isTable;

    private boolean isTableHidden;

    public NamedBucket forReading(String name, RestClient nodes) {
        return forReading(name, nodes, RestClient.DEFAULT_TIMEOUT);
    }

    public NamedBucket forReading(String name, RestClient nodes, Duration timeout) {
        if (isTable == null) {
            return NamedBucket.of(name, nodes, timeout, () -> hidesTable(name));
        }
        return isTable ? NamedBucket.requireTable(name, nodes) : new NamedBucket(name, null);
    }

    private void hidesTable(String name) {
        isTableHidden = true;
        System.err.println("gramme: warning: using the bucket " + name + ", but a table has this name too. Add --table"
                + " for the table, or --no-table for the bucket");
    }

    /** Whether a table would have been taken for the name of this bucket, if there were one. */
    public boolean foundNoTable(NamedBucket found) {
        return isTable == null && !isTableHidden && found.table() == null;
    }

    /** Earlier versions changed an empty bucket instead, so an old script must not begin to change the table. */
    public NamedBucket forWriting(String name, RestClient nodes, Duration timeout) {
        NamedBucket found = forReading(name, nodes, timeout);
        if (found.table() != null && isTable == null) {
            throw new UnusableSettingException(
                    name + " is a DynamoDB table, so nothing was changed. Add --table to change"
                            + " the table, or --no-table for a bucket of that name");
        }
        return found;
    }
}
