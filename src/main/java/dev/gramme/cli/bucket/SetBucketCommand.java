package dev.gramme.cli.bucket;

import dev.gramme.api.Bucket;
import dev.gramme.api.BucketChange;
import dev.gramme.api.Json;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.TableFlag;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.tools.rest.BucketProbe;
import dev.gramme.tools.rest.ErrorStatusException;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code gramme bucket set}: sends the given flags as a {@link BucketChange}, which the node validates. That request
 * replaces all indexes at once, so to add or drop one the command reads the current ones first.
 */
@Command(
        name = "set",
        description = {
            "Change the properties of a bucket.",
            "Properties that you omit keep their values. The change reaches the other nodes shortly afterwards."
        },
        exitCodeList = {"0:changed", "1:you did not confirm", "4:failed: nothing was changed"})
public final class SetBucketCommand extends ClientCommand {
    /** The ways in which other stores name all elements of an array. */
    private static final Pattern OTHER_WILDCARD = Pattern.compile("(/\\*|\\[\\*?])([/,]|$)");

    @Parameters(index = "0", paramLabel = "BUCKET", description = TableFlag.NAME_HELP)
    private String bucket = "";

    @Option(
            names = "--conflict-policy",
            paramLabel = "POLICY",
            description = "siblings: keep concurrent writes; last-write-wins: keep only the last one, and discard"
                    + " existing siblings; merge: the values are JSON documents, and concurrent changes are merged.")
    private @Nullable String conflictPolicy;

    @Option(
            names = "--consistency",
            paramLabel = "KIND",
            description = "strong: conditional writes are atomic, and each request needs a majority of the key's"
                    + " owners. The bucket must be empty, and at most one member may be down. This can't be undone.")
    private @Nullable String consistency;

    @Option(
            names = "--resolve",
            paramLabel = "WAY",
            description = "What reads return by default if a key has siblings: siblings (all of them) or latest.")
    private @Nullable String resolve;

    @Option(
            names = "--r",
            paramLabel = "R",
            description = "Number of replicas that a read waits for; 0 resets it to the default.")
    private @Nullable Integer read;

    @Option(
            names = "--w",
            paramLabel = "W",
            description = "Number of replicas that a write waits for; 0 resets it to the default.")
    private @Nullable Integer write;

    @Option(
            names = "--quorum",
            paramLabel = "KIND",
            description = "Default quorum type: sloppy, strict (only owners count), or local (a majority of the owners"
                    + " in the contacted node's site).")
    private @Nullable String quorum;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description = "Default time to live of values; 0 means that they never expire.")
    private @Nullable Integer ttl;

    @Option(
            names = "--records",
            description = "Enable sorted records under each key. The bucket need not be empty. This can't be undone.")
    private boolean records;

    @Option(
            names = "--index",
            paramLabel = "NAME=FIELD[,FIELD]",
            description = "Add an index on a JSON field, such as city=/address/city. tag=/tags/~* indexes each element"
                    + " of an array. A second field sets the sort order. Existing indexes are kept.")
    private Map<String, String> addedIndexes = new LinkedHashMap<>();

    @Option(names = "--drop-index", paramLabel = "NAME", description = "Drop an index.")
    private List<String> droppedIndexes = new ArrayList<>();

    @Option(
            names = "--changes",
            paramLabel = "KIND",
            description = "Enable a change stream for 'gramme watch'. keys: the changed keys with their current values;"
                    + " history: every change with its old value (strong buckets only); none: disable the stream.")
    private @Nullable String changes;

    @Option(
            names = "--shards",
            paramLabel = "NUMBER",
            description = "Number of shards of a new stream, from 1 to 64 (default: 1).")
    private @Nullable Integer shards;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask before switching a bucket with values to last-write-wins.")
    private boolean isConfirmed;

    @Mixin
    private TableFlag tableFlag = new TableFlag();

    @Override
    public Integer call() throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(BucketProperty.POLICY.name(), conflictPolicy);
        fields.put(BucketProperty.RESOLVE.name(), resolve);
        fields.put(BucketProperty.R.name(), read);
        fields.put(BucketProperty.W.name(), write);
        fields.put(BucketProperty.QUORUM.name(), quorum);
        fields.put(BucketProperty.TTL.name(), ttl);
        fields.put(BucketProperty.RECORDS.name(), records ? true : null);
        fields.put(BucketProperty.CHANGES.name(), changes);
        fields.put("shards", shards);
        fields.put("consistency", consistency);
        require(
                changesIndexes() || fields.values().stream().anyMatch(Objects::nonNull),
                "Nothing to change. Name at least one property.");
        bucket = tableFlag
                .forWriting(bucket, restClient, RestClient.DEFAULT_TIMEOUT)
                .bucket();
        fields.put(BucketProperty.INDEXES.name(), indexes());
        BucketChange change = Json.fromFields(fields, BucketChange.class);
        if (!isConfirmed
                && discardsSiblings()
                && !output.confirms("Bucket " + bucket + " may have siblings or concurrent changes, of which"
                        + " last-write-wins permanently discards all but the latest. Switch?")) {
            output.remarks().println("nothing was changed. To switch without a question, add --yes");
            return ExitStatus.NOT_COMPLETED;
        }
        Bucket properties = restClient.put(RestPaths.bucketPath(bucket), change, Bucket.class);
        output.print(properties, BucketGroup.text(properties));
        return ExitStatus.OK;
    }

    private boolean discardsSiblings() {
        if (!Bucket.LAST_WRITE_WINS.equals(conflictPolicy)) {
            return false;
        }
        try {
            String policy = restClient.bucket(bucket).conflictPolicy();
            // The node refuses to switch a strong bucket.
            return !policy.equals(Bucket.LAST_WRITE_WINS)
                    && !policy.equals(Bucket.STRONG)
                    && !BucketProbe.isKnownToBeEmpty(bucket, restClient);
        } catch (ErrorStatusException mayNotRead) {
            return true;
        }
    }

    private boolean changesIndexes() {
        return !addedIndexes.isEmpty() || !droppedIndexes.isEmpty();
    }

    /** Returns all indexes that the bucket is to have; null to leave them alone. */
    private @Nullable Map<String, List<String>> indexes() {
        if (!changesIndexes()) {
            return null;
        }
        Map<String, List<String>> indexes =
                new TreeMap<>(restClient.bucket(bucket).indexes());
        for (String name : droppedIndexes) {
            if (indexes.remove(name) == null) {
                throw usageError(
                        "The bucket " + bucket + " has no index " + name + ". gramme bucket get shows its indexes.");
            }
        }
        addedIndexes.forEach((name, fields) -> indexes.put(name, List.of(fields.split(", *(?=/)", -1))));
        addedIndexes.forEach((name, fields) -> {
            if (OTHER_WILDCARD.matcher(fields).find()) {
                System.err.println("warning: in the index " + name + ", * and [] are part of a field's name. For each"
                        + " element of an array write ~*, as in /tags/~*");
            }
        });
        return indexes;
    }
}
