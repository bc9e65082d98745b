package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.protocol.query.StoredTable;

/** Handles a table's StreamSpecification for CreateTable and UpdateTable. */
final class StreamSettings {
    static final String VIEW = "StreamViewType";

    private StreamSettings() {}

    /** Returns the view type that a CreateTable or UpdateTable asks for; empty if it enables no stream. */
    static String viewIn(Input given) {
        Input asked = given.get(Table.STREAM).object();
        String view = asked.get(VIEW).oneOf("OLD_IMAGE", "KEYS_ONLY", "NEW_AND_OLD_IMAGES", "NEW_IMAGE");
        boolean isEnabled =
                given.has(Table.STREAM) && asked.get("StreamEnabled").required().flag(false);
        if (asked.has("StreamEnabled") && isEnabled == view.isEmpty()) {
            throw Refusal.invalidParameter("StreamViewType must be given if StreamEnabled is true, and only then");
        }
        return view;
    }

    /** @param view empty for no stream */
    static void set(String view, ObjectNode definition) {
        ObjectNode description = definition.withObjectProperty(Table.DESCRIPTION);
        if (view.isEmpty()) {
            description.remove(Table.STREAM);
        } else if (Table.of(definition).isAlwaysWritable()) {
            throw Refusal.invalid("An always-writable table has no stream, because its writes have no order."
                    + " Leave out the tag " + Table.ALWAYS_WRITABLE + ", or StreamSpecification");
        } else {
            description.putObject(Table.STREAM).put("StreamEnabled", true).put(VIEW, view);
        }
    }

    static void update(String view, ObjectNode definition, Table before) {
        if (view.isEmpty() == before.streamView().isEmpty()) {
            throw Refusal.invalid(
                    (view.isEmpty() ? "Table has no stream to disable" : "Table already has an enabled stream")
                            + ": TableName: " + before.name());
        }
        set(view, definition);
    }

    static ObjectNode show(StoredTable stored, ObjectNode description) {
        return stored.bucket().latestStream() instanceof ChangeStream stream
                ? description
                        .put("LatestStreamLabel", stream.label())
                        .put("LatestStreamArn", stored.table().streamArn(stream))
                : description;
    }
}
