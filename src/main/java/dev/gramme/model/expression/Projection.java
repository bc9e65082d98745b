package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parts of an item that a client wants. No path lies within another one. */
public record Projection(List<Path> paths) {
    /** The whole item. */
    public static final Projection ALL = new Projection(List.of(new Path(List.of())));

    /** Lists keep only the wanted elements, in their order. A map or list without a wanted part is left out. */
    public Item of(Item item) {
        return select(item, paths, 0) instanceof Item selected ? selected : Item.EMPTY;
    }

    /** @param wanted the paths whose first {@code depth} steps lead to the value */
    private static @Nullable Value select(Value value, List<Path> wanted, int depth) {
        Map<Path.Step, List<Path>> bySteps = new LinkedHashMap<>();
        for (Path path : wanted.stream().sorted(Path.ORDER).toList()) {
            if (path.steps().size() == depth) {
                return value;
            }
            bySteps.computeIfAbsent(path.steps().get(depth), first -> new ArrayList<>())
                    .add(path);
        }
        Map<String, Value> selected = new LinkedHashMap<>();
        bySteps.forEach((step, deeper) -> {
            Value within = Path.within(value, step);
            selected.computeIfAbsent(
                    step.toString(), name -> within == null ? null : select(within, deeper, depth + 1));
        });
        if (selected.isEmpty()) {
            return null;
        }
        return value instanceof Item ? new Item(selected) : new Value.ListOf(List.copyOf(selected.values()));
    }
}
