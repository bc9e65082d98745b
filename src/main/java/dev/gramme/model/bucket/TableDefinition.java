package dev.gramme.model.bucket;

/**
 * Marks a bucket as the storage of a table in DynamoDB's API, or of a deleted one. The definition is opaque text here;
 * {@code model.table.Table} parses it.
 *
 * @param text the definition. Of a deleted table, empty once its items are deleted too
 */
public record TableDefinition(String text, boolean isDeleted) {
    public static final TableDefinition DELETED_WITH_ITEMS = new TableDefinition("items", true);
    public static final TableDefinition DELETED = new TableDefinition("", true);
}
