package dev.gramme.model.table;

import dev.gramme.model.version.Bytes;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An item of DynamoDB's API, which is a row of a {@link Table}: attributes by their names. The same type serves for the
 * key of an item, and for a map nested in one. Callers must not modify {@code attributes}.
 */
public record Item(Map<String, Value> attributes) implements Value {
    public static final Item EMPTY = new Item(Map.of());
    public static final int MAX_BYTES = 400 * 1_024;
    public static final int MAX_DEPTH = 32;
    public static final int MAX_NAME_BYTES = 65_535;

    /** @throws Refusal if no attribute can have this name */
    public static String checkName(String name) {
        if (name.isEmpty()) {
            throw Refusal.invalidParameter("Empty attribute name");
        }
        if (name.length() > MAX_NAME_BYTES / 3 && Bytes.utf8(name).size() > MAX_NAME_BYTES) {
            throw Refusal.invalidParameter("Attribute name is too large, must be less than 65536 bytes");
        }
        return WireItems.checkUnicode(name);
    }

    public @Nullable Value get(String name) {
        return attributes.get(name);
    }

    /** @param value null to remove the attribute */
    public Item with(String name, @Nullable Value value) {
        Map<String, Value> changed = new LinkedHashMap<>(attributes);
        changed.compute(name, (same, before) -> value);
        return new Item(changed);
    }

    /** Returns those of these attributes that the item has. */
    public Item only(Collection<String> names) {
        Map<String, Value> kept = new LinkedHashMap<>();
        names.forEach(name -> kept.computeIfAbsent(name, attributes::get));
        return new Item(kept);
    }

    @Override
    public Type type() {
        return Type.M;
    }

    /** The size as a map within an item. */
    @Override
    public int sizeBytes() {
        return CONTAINER_BYTES + ELEMENT_BYTES * attributes.size() + itemBytes();
    }

    /** The size as a whole item. */
    public int itemBytes() {
        int bytes = 0;
        for (Map.Entry<String, Value> attribute : attributes.entrySet()) {
            bytes +=
                    Bytes.utf8(attribute.getKey()).size() + attribute.getValue().sizeBytes();
        }
        return bytes;
    }

    /** @throws Refusal if lists and maps lie too deep within each other */
    public void checkDepth() {
        if (depth(this) > MAX_DEPTH) {
            throw tooDeep();
        }
    }

    public static Refusal tooLargeAfterUpdate() {
        return Refusal.invalid("Item size to update has exceeded the maximum allowed size");
    }

    static Refusal tooDeep() {
        return Refusal.invalid(
                "Nesting Levels have exceeded supported limits: Attributes in the item have nested levels beyond supported limit");
    }

    private static int depth(Value value) {
        Collection<Value> within = value instanceof Item map
                ? map.attributes.values()
                : value instanceof ListOf list ? list.elements() : List.of();
        int deepest = 0;
        for (Value each : within) {
            deepest = Math.max(deepest, 1 + depth(each));
        }
        return deepest;
    }
}
