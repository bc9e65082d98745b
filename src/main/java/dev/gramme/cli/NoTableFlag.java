package dev.gramme.cli;

import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.UnusableSettingException;
import dev.gramme.tools.table.NamedBucket;
import picocli.CommandLine.Option;

/** The picocli mixin that keeps {@code --bucket} from filling a new bucket, which would hide the table of its name. */
public final class NoTableFlag {
    @Option(names = "--no-table", description = "Write to an empty --bucket even if a DynamoDB table has its name.")
    private boolean isBucket;

    public void check(String name, RestClient nodes, String remedy) {
        if (!isBucket && NamedBucket.isOnlyTable(name, nodes)) {
            throw new UnusableSettingException(name + " is a DynamoDB table, so nothing was written. " + remedy
                    + ", or add --no-table for a bucket of that name");
        }
    }
}
