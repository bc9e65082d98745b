package dev.gramme.http.dynamodb.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.gramme.model.table.Table;
import java.util.List;
import java.util.Set;
import org.jboss.logging.Logger;

/**
 * Corrects the AttributeDefinitions that DynamoDB Local accepts although AWS refuses them, so that tests which were
 * written for it pass with {@code --dev}. Each correction is logged, because the request would fail in production.
 */
public final class LenientDefinitions {
    private static final Logger LOG = Logger.getLogger(LenientDefinitions.class);
    private static final String NAME = "AttributeName";

    private LenientDefinitions() {}

    /** Removes the definitions of attributes that no key uses. */
    public static void dropUnused(ArrayNode definitions, Set<String> used, String table) {
        int given = definitions.size();
        definitions.removeIf(definition -> !used.contains(definition.path(NAME).asText()));
        if (definitions.size() < given) {
            LOG.warnf(
                    "AWS would refuse to create the table %s: AttributeDefinitions may have only the key attributes %s",
                    table, used);
        }
    }

    /** Adds the table's own definitions of those attributes of a new index's key that the request leaves out. */
    public static void addKnown(ArrayNode definitions, List<String> key, Table table) {
        List<String> given = definitions.findValuesAsText(NAME);
        for (JsonNode known : table.definition().path(Table.DESCRIPTION).path("AttributeDefinitions")) {
            String name = known.path(NAME).asText();
            if (key.contains(name) && !given.contains(name)) {
                definitions.add(known);
                LOG.warnf(
                        "AWS would refuse the new index of the table %s: AttributeDefinitions must also have %s",
                        table.name(), name);
            }
        }
    }
}
