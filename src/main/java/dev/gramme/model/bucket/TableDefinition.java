package dev.gramme.model.bucket;

/**
 * Says that a bucket is a table of DynamoDB's API, or was one. See the package {@code table}.
 *
 * @param text the definition. Of a deleted table, empty once its items are deleted too
 */
public record TableDefinition(String text, boolean isDeleted) {
    public static final TableDefinition DELETED_WITH_ITEMS = new TableDefinition("items", true);
    public static final TableDefinition DELETED = new TableDefinition("", true);
}
