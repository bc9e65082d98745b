package dev.gramme.project.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names that programs of users rely on, as a node publishes them. A later version keeps them all. */
public final class PublishedNames {
    private static final Pattern METRIC = Pattern.compile("(?m)^(gramme_\\w+)(?:\\{([^}]*)})?");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    private final Set<String> names = new TreeSet<>();
    private final JsonNode document;

    private PublishedNames(JsonNode document) {
        this.document = document;
    }

    /** The names in the OpenAPI document of a released program. */
    public static Set<String> releasedDocument(Release release) throws IOException {
        return ofDocument(new YAMLMapper().readTree(release.text("openapi.yaml")));
    }

    /** The operations of an OpenAPI document, with their parameters, statuses, headers and JSON fields. */
    public static Set<String> ofDocument(JsonNode document) {
        PublishedNames found = new PublishedNames(document);
        document.path("paths").properties().forEach(path -> {
            path.getValue().properties().forEach(operation -> {
                if (!operation.getKey().equals("parameters")) {
                    String name = operation.getKey() + " " + path.getKey();
                    found.addParameters(name, path.getValue());
                    found.addOperation(name, operation.getValue());
                }
            });
        });
        return found.names;
    }

    /** Each metric with the names of its labels. */
    public static Set<String> ofMetrics(String page) {
        Set<String> names = new TreeSet<>();
        Matcher metric = METRIC.matcher(page);
        while (metric.find()) {
            names.add(metric.group(1));
            Matcher label = LABEL.matcher(metric.group(2) == null ? "" : metric.group(2));
            while (label.find()) {
                names.add(metric.group(1) + " by " + label.group(1));
            }
        }
        return names;
    }

    private void addOperation(String name, JsonNode operation) {
        names.add(name);
        addParameters(name, operation);
        addFields(name + " takes ", operation.path("requestBody"));
        operation.path("responses").properties().forEach(response -> {
            String answer = name + " " + response.getKey();
            names.add(answer);
            JsonNode resolved = resolved(response.getValue());
            resolved.path("headers").fieldNames().forEachRemaining(header -> add(answer + " with ", header));
            addFields(answer + " has ", resolved);
        });
    }

    private void addParameters(String where, JsonNode owner) {
        for (JsonNode parameter : owner.path("parameters")) {
            JsonNode resolved = resolved(parameter);
            add(
                    where + " with " + resolved.path("in").asText() + " ",
                    resolved.path("name").asText());
        }
    }

    /** Leaves out {@code Gramme-Meta-*}, under which the first release documented several headers: it is no name. */
    private void add(String where, String name) {
        if (!name.contains("*")) {
            names.add(where + name);
        }
    }

    /** The first release showed most fields only in examples. */
    private void addFields(String where, JsonNode body) {
        JsonNode json = body.path("content").path("application/json");
        JsonNode schema = resolved(json.path("schema"));
        schema.path("properties").fieldNames().forEachRemaining(field -> names.add(where + field));
        addExample(where, json.path("example"));
        schema.path("examples").forEach(example -> addExample(where, example));
    }

    private void addExample(String where, JsonNode example) {
        example.properties().forEach(field -> {
            names.add(where + field.getKey());
            addExample(where + field.getKey() + ".", field.getValue());
        });
        if (example.isArray()) {
            example.forEach(item -> addExample(where, item));
        }
    }

    private JsonNode resolved(JsonNode node) {
        return node.has("$ref")
                ? resolved(document.at(node.path("$ref").asText().substring(1)))
                : node;
    }
}
