package dev.gramme.model.table;

import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Orders the items of one partition key by an attribute, as a local index does. An item's <em>position</em> is its name
 * with the attribute's value put before the sort key. So ranges and pages of names serve for positions too.
 */
public final class ItemPositions {
    private ItemPositions() {}

    /** Returns null if the item lacks the attribute. */
    public static @Nullable FullName of(FullName name, Item item, String attribute) {
        return item.get(attribute) instanceof Value.Scalar value
                ? new FullName(name.key(), new FullName(value.ordered(), name.sort()).joined())
                : null;
    }

    /** As {@link #of}, for the stored JSON of an item. */
    public static @Nullable FullName ofStored(FullName name, Bytes json, String attribute) {
        return of(name, StoredItems.decode(json, attribute::equals), attribute);
    }

    /** Returns a sort key between the positions with lower values and those with these ordered bytes. */
    public static Bytes firstWith(Bytes value) {
        return FullName.of(value).joined();
    }

    public static FullName nameAt(FullName position) {
        return new FullName(
                position.key(), FullName.split(position.sort().array(), 0).sort());
    }
}
