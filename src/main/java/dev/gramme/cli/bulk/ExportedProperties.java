package dev.gramme.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Bucket;
import dev.gramme.api.BucketChange;
import dev.gramme.api.Json;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.text.Printable;
import dev.gramme.tools.rest.BucketProbe;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The non-default properties of a bucket, such as its conflict policy, on their way from an export to an import.
 * {@link ExportLines} writes them, and {@link ImportCommand} applies them to an empty target bucket.
 *
 * <p>An export has one JSON line, a put, for each value. The properties are a field of the first put, not a line of
 * their own, so that other programs can treat every line as a value.
 */
record ExportedProperties(ObjectNode json) {
    static final String FIELD = "bucketProperties";

    /** The conflict policy also says whether the bucket is strong. */
    private static final List<String> NAMES = BucketProperty.ALL.stream()
            .filter(property -> property.restore() != BucketProperty.Restore.NEVER)
            .map(BucketProperty::name)
            .toList();

    private static final List<String> QUORUMS = List.of("r", "w");

    static ExportedProperties none() {
        return new ExportedProperties(JsonNodeFactory.instance.objectNode());
    }

    static ExportedProperties of(Bucket bucket) {
        return new ExportedProperties(((ObjectNode) Json.tree(BucketProbe.withoutDefaults(bucket))).retain(NAMES));
    }

    /** Returns the properties in the first line of an input; none if it is not an export. */
    static ExportedProperties in(String head) {
        try (JsonParser parser = new JsonFactory().createParser(head)) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextValue() != JsonToken.END_OBJECT) {
                int start = (int) parser.currentTokenLocation().getCharOffset();
                if (FIELD.equals(parser.currentName())
                        && Json.tree(head.substring(start).getBytes(StandardCharsets.UTF_8))
                                instanceof ObjectNode own) {
                    return new ExportedProperties(own.retain(NAMES));
                }
                parser.skipChildren();
            }
        } catch (IOException notAnExport) {
            // The reader of the entries reports what is wrong with the input.
        }
        return none();
    }

    boolean isEmpty() {
        return json.isEmpty();
    }

    /**
     * Applies these properties to an empty bucket wherever it still has the defaults, and warns of any that differ
     * afterwards. A bucket with values stays as it is, because another conflict policy could delete siblings.
     *
     * @throws IOException if the bucket should become strong and can't, because it never could after the import
     */
    void applyTo(String bucket, RestClient nodes) throws IOException {
        if (isEmpty()) {
            return;
        }
        String path = RestPaths.bucketPath(bucket);
        ObjectNode change = JsonNodeFactory.instance.objectNode();
        try {
            Bucket target = nodes.get(path, Bucket.class);
            change.setAll(missingIn(target));
            for (String quorum : QUORUMS) {
                // A chosen quorum stays a choice, also if it equals this cluster's default.
                if (json.has(quorum) && json.path(quorum).asInt() <= target.n()) {
                    change.set(quorum, json.get(quorum));
                }
            }
            of(target).json.fieldNames().forEachRemaining(change::remove);
            if (!change.isEmpty() && BucketProbe.isEmpty(bucket, nodes)) {
                target = nodes.put(path, Json.read(Json.write(change), BucketChange.class), Bucket.class);
                System.err.println("bucket " + bucket + " now has the properties of the export: " + text(change));
            }
            warnOfQuorums(target);
            if (!missingIn(target).isEmpty()) {
                System.err.println("gramme: warning: unlike bucket " + bucket + ", the exported bucket had "
                        + text(missingIn(target)) + ". The import changes only default properties of an empty bucket");
            }
        } catch (RestClient.RequestFailedException e) {
            String problem = "can't give bucket " + bucket + " the properties of the export, " + text(json) + ": "
                    + e.getMessage();
            if (change.path("conflictPolicy").asText().equals(Bucket.STRONG)) {
                throw new IOException(
                        problem + "\nA bucket with values can't become strong, so nothing was written. To"
                                + " import anyway, add --keep-properties",
                        e);
            }
            System.err.println("gramme: warning: " + problem);
        }
    }

    /** An export does not tell for which N its quorums were chosen. */
    private void warnOfQuorums(Bucket target) {
        target.chosenNumbers().forEach((name, number) -> {
            if (number == json.path(name).asInt() && number < BucketProperties.defaultQuorum(target.n())) {
                System.err.println("gramme: warning: like the exported bucket, " + target.bucket() + " has " + name
                        + "=" + number + ", which is below the default. To reset it, run 'gramme bucket set "
                        + target.bucket() + " --" + name + " 0'");
            }
        });
        for (String name : QUORUMS) {
            if (json.path(name).asInt() > target.n()) {
                System.err.println("gramme: warning: the exported bucket had " + name + "="
                        + json.path(name).asInt() + ", but this cluster has only N = " + target.n());
            }
        }
    }

    /** Returns those of these properties that the bucket does not have. R and W are capped at its N. */
    private ObjectNode missingIn(Bucket bucket) {
        JsonNode present = Json.tree(bucket);
        ObjectNode missing = json.deepCopy();
        for (String quorum : QUORUMS) {
            if (missing.path(quorum).asInt() > bucket.n()) {
                missing.put(quorum, bucket.n());
            }
        }
        missing.properties().removeIf(each -> each.getValue().equals(present.get(each.getKey())));
        return missing;
    }

    private static String text(ObjectNode properties) {
        return Printable.of(properties.toString());
    }
}
