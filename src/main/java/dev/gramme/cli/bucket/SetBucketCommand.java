package dev.gramme.cli.bucket;

import dev.gramme.api.Bucket;
import dev.gramme.api.BucketChange;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code gramme bucket set}: changes a bucket's properties. */
@Command(
        name = "set",
        description = {
            "Change the properties of a bucket.",
            "Properties that you leave out stay as they are. The other nodes hear of the change soon after."
        },
        exitCodeList = {"0:changed", "4:failed: nothing was changed"})
public final class SetBucketCommand extends ClientCommand {
    /** The ways in which other stores name all elements of an array. */
    private static final Pattern OTHER_WILDCARD = Pattern.compile("(/\\*|\\[\\*?])([/,]|$)");

    @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
    private String bucket = "";

    @Option(
            names = "--conflict-policy",
            paramLabel = "POLICY",
            description = "siblings: keep concurrent writes; last-write-wins: keep only the last one,"
                    + " and delete the siblings that there are; merge: the values are JSON documents, and"
                    + " concurrent changes are merged.")
    private @Nullable String conflictPolicy;

    @Option(
            names = "--consistency",
            paramLabel = "KIND",
            description = "strong: conditions of writes hold, and a key needs more than half of its owners. The"
                    + " bucket must be empty and all members up, and it stays strong.")
    private @Nullable String consistency;

    @Option(
            names = "--resolve",
            paramLabel = "WAY",
            description = "How reads that do not say so show siblings: siblings (all of them) or latest.")
    private @Nullable String resolve;

    @Option(names = "--r", paramLabel = "R", description = "How many replicas a read waits for.")
    private @Nullable Integer read;

    @Option(names = "--w", paramLabel = "W", description = "How many replicas a write waits for.")
    private @Nullable Integer write;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description = "Time to live of values that are written without one; 0: they never expire.")
    private @Nullable Integer ttl;

    @Option(
            names = "--records",
            description = "Allow sorted records beneath the keys. The bucket may have values, and it keeps this"
                    + " property for good.")
    private boolean records;

    @Option(
            names = "--index",
            paramLabel = "NAME=FIELD[,FIELD]",
            description =
                    "Add an index of a JSON field, such as city=/address/city. With tag=/tags/~* it has each element"
                            + " of an array. A second field orders the values. The other indexes stay.")
    private Map<String, String> addedIndexes = new LinkedHashMap<>();

    @Option(names = "--drop-index", paramLabel = "NAME", description = "Drop an index.")
    private List<String> droppedIndexes = new ArrayList<>();

    @Override
    public Integer call() {
        BucketChange change = new BucketChange(
                null,
                conflictPolicy,
                resolve,
                null,
                read,
                write,
                ttl,
                consistency,
                records ? true : null,
                indexes(),
                null);
        if (change.equals(new BucketChange(null, null, null, null, null, null, null, null, null, null, null))) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "Nothing to change. Name at least one property.");
        }
        Bucket properties = restClient.put(BucketGroup.path(bucket), change, Bucket.class);
        output.print(properties, BucketGroup.text(properties));
        return ExitStatus.OK;
    }

    /** Returns all indexes that the bucket is to have; null to leave them alone. */
    private @Nullable Map<String, List<String>> indexes() {
        if (addedIndexes.isEmpty() && droppedIndexes.isEmpty()) {
            return null;
        }
        Map<String, List<String>> indexes = new TreeMap<>(
                restClient.get(BucketGroup.path(bucket), Bucket.class).indexes());
        for (String name : droppedIndexes) {
            if (indexes.remove(name) == null) {
                throw new ParameterException(
                        Objects.requireNonNull(spec).commandLine(),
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
