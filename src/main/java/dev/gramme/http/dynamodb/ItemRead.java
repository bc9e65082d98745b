package dev.gramme.http.dynamodb;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.table.Item;
import dev.gramme.protocol.query.StoredTable;
import java.util.List;
import java.util.Optional;

/**
 * A parsed request for one item, from GetItem, TransactGetItems or a PartiQL SELECT.
 *
 * @param conditions the rest of a SELECT's WHERE clause; the item is shown only if they hold
 */
record ItemRead(StoredTable stored, Item key, Projection projection, List<Condition> conditions) {
    void checkAgainstTable() {
        stored.table().checkKey(key);
        projection.paths().forEach(path -> path.checkAgainst(stored.table()));
    }

    Optional<Item> shown(Item found) {
        return Optional.of(found)
                .filter(new Condition.All(conditions)::holdsFor)
                .map(projection::of);
    }
}
