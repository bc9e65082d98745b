package dev.gramme.cli.bulk;

import dev.gramme.api.Bucket;
import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.OwnExecutable;
import dev.gramme.cli.RestClient;
import dev.gramme.cli.input.ConvertedSortKeys;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends an import of sort keys into a bucket without records, and prints each warning about them once, although a file
 * is read twice.
 */
final class SortKeyChecks implements ConvertedSortKeys.Listener {
    /** The bucket can't take the input. */
    static final class NoRecordsException extends IOException {
        private static final long serialVersionUID = 1L;

        private NoRecordsException(String bucket) {
            super("the input has sort keys, but bucket " + bucket + " has no records. To allow them, run: "
                    + OwnExecutable.launcher() + " bucket set " + bucket + " --records");
        }
    }

    private final RestClient restClient;
    private final String bucket;
    private final Set<String> printed = ConcurrentHashMap.newKeySet();

    SortKeyChecks(RestClient restClient, String bucket) {
        this.restClient = restClient;
        this.bucket = bucket;
    }

    @Override
    public void firstSortKey() throws NoRecordsException {
        if (!mayHaveRecords()) {
            throw new NoRecordsException(bucket);
        }
    }

    private boolean mayHaveRecords() {
        try {
            return restClient
                    .get("/v1/buckets/" + KeyArguments.encodeBucket(bucket), Bucket.class)
                    .records();
        } catch (RestClient.RequestFailedException unknown) {
            // The access key may only write. The node then refuses the first sort key, and says the same.
            return true;
        }
    }

    @Override
    public void warn(String warning) {
        if (printed.add(warning)) {
            System.err.println("gramme: warning: " + warning);
        }
    }
}
