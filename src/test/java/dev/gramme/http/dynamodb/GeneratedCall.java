package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Replies;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A random statement about the table {@code one}, and the classic call that means the same for the table {@code two}.
 */
final class GeneratedCall {
    private record Both(String statement, String expression) {
        Both in(String ofStatement, String ofExpression) {
            return new Both(ofStatement.formatted(statement), ofExpression.formatted(expression));
        }

        Both join(String word, Both other) {
            return new Both(
                    "(" + statement + ")" + word + "(" + other.statement + ")",
                    "(" + expression + ")" + word + "(" + other.expression + ")");
        }
    }

    final List<String> parameters = new ArrayList<>();
    final ObjectNode classic = Replies.object().put("TableName", "two");
    String text = "";
    String operation = "";

    private final Random random;
    private final String id;
    private final int nr;

    GeneratedCall(Random random) {
        this.random = random;
        this.id = pick("a", "b");
        this.nr = random.nextInt(4);
        switch (random.nextInt(7)) {
            case 0, 1 -> insert();
            case 2, 3 -> update();
            case 4 -> delete();
            case 5 -> query();
            default -> scan();
        }
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private Both value(String literal, String json) {
        ObjectNode values = classic.withObjectProperty("ExpressionAttributeValues");
        String name = ":v" + values.size();
        values.set(name, Answer.parse(json));
        boolean isParameter = random.nextBoolean();
        if (isParameter) {
            parameters.add(json);
        }
        return new Both(isParameter ? "?" : literal, name);
    }

    private Both number() {
        int number = random.nextInt(4);
        return value("" + number, "{N:'" + number + "'}");
    }

    private Both comparison(String attribute, String... operators) {
        String test = attribute + " " + pick(operators) + " %s";
        return number().in(test, test);
    }

    private Both condition(int depth, String... attributes) {
        return switch (random.nextInt(depth == 0 ? 4 : 8)) {
            case 0 -> new Both("tags IS MISSING", "attribute_not_exists(tags)");
            case 1 -> number().in("CONTAINS(tags, %s)", "contains(tags, %s)");
            case 2, 3 -> comparison(pick(attributes), "=", "=", "<>", "<", "<=", ">", ">=");
            case 4 -> condition(depth - 1, attributes).in("not (%s)", "NOT (%s)");
            default -> condition(depth - 1, attributes).join(pick(" AND ", " OR "), condition(depth - 1, attributes));
        };
    }

    private Both ofId(String wanted) {
        return value("'" + wanted + "'", "{S:'" + wanted + "'}").in("id = %s", "id = %s");
    }

    private void insert() {
        operation = "PutItem";
        text = "INSERT INTO one VALUE {'id':'%s', 'nr':%d, 'n':1}".formatted(id, nr);
        classic.put("ConditionExpression", "attribute_not_exists(id)")
                .set("Item", Answer.parse("{id:{S:'%s'}, nr:{N:'%d'}, n:{N:'1'}}".formatted(id, nr)));
    }

    private String where(String implicit) {
        Both rest = condition(1, "n");
        classic.put("ConditionExpression", implicit + " (" + rest.expression + ")")
                .set("Key", Answer.parse("{id:{S:'%s'}, nr:{N:'%d'}}".formatted(id, nr)));
        return " WHERE %d = nr AND (%s) AND id = '%s'".formatted(nr, rest.statement, id);
    }

    private void update() {
        Both change = switch (random.nextInt(5)) {
            case 0 -> number().in("SET n = %s", "SET n = %s");
            case 1 -> number().in("SET n = n - %s", "SET n = n - %s");
            case 2 -> value("<<1, 2>>", "{NS:['1','2']}").in("SET tags = set_add(tags, %s)", "ADD tags %s");
            case 3 -> value("<<1>>", "{NS:['1']}").in("SET tags = set_delete(tags, %s)", "DELETE tags %s");
            default -> new Both("REMOVE n REMOVE tags", "REMOVE n, tags");
        };
        String returned = pick("ALL_OLD", "ALL_NEW", "UPDATED_OLD", "UPDATED_NEW");
        operation = "UpdateItem";
        classic.put("UpdateExpression", change.expression).put("ReturnValues", returned);
        text = "UPDATE one " + change.statement + where("attribute_exists(id) AND") + " RETURNING "
                + returned.replace("UPDATED", "MODIFIED").replace('_', ' ') + " *";
    }

    private void delete() {
        operation = "DeleteItem";
        classic.put("ReturnValues", "ALL_OLD");
        text = "DELETE FROM one" + where("attribute_not_exists(id) OR") + " RETURNING ALL OLD *";
    }

    private void query() {
        Both key = ofId(id).join(" AND ", comparison("nr", "=", "<", "<=", ">", ">="));
        Both filter = condition(1, "n");
        String order = pick("ASC", "DESC");
        operation = "Query";
        classic.put("KeyConditionExpression", key.expression)
                .put("FilterExpression", filter.expression)
                .put("ScanIndexForward", order.equals("ASC"));
        text = "SELECT * FROM one WHERE " + key.join(" AND ", filter).statement + " ORDER BY nr " + order;
    }

    /** The statement may become several queries, whose items are those of the scan. */
    private void scan() {
        Both filter = random.nextBoolean()
                ? condition(2, "n", "nr")
                : ofId("b").join(" AND ", condition(2, "nr")).join(" OR ", ofId(id).join(" AND ", condition(2, "nr")));
        operation = "Scan";
        classic.put("FilterExpression", filter.expression).put("ProjectionExpression", "id, nr");
        text = "SELECT id, nr FROM one WHERE " + filter.statement;
    }
}
