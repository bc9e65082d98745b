package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the parts of an item that a client wants, as a ProjectionExpression such as {@code title, tags[0]} lists
 * them. No path lies within another one.
 */
public final class Projection {
    /** The whole item. */
    public static final Projection ALL = new Projection(List.of(new Path(List.of())));

    /** The wanted parts of a value. */
    private static final class Wanted {
        final SortedMap<Path.Step, Wanted> within = new TreeMap<>(Path::compare);
        boolean isWhole;
    }

    private final List<Path> paths;
    private final boolean makesColumns;
    private final Wanted root = new Wanted();

    public Projection(List<Path> paths) {
        this(paths, false);
    }

    /** Returns a projection that makes an attribute of each path, named after its end, as PartiQL's SELECT does. */
    public static Projection ofColumns(List<Path> paths) {
        if (paths.stream().map(Projection::columnName).distinct().count() < paths.size()) {
            throw Refusal.invalid(
                    "Duplicate identifiers in select clause. Select the attributes that contain them instead");
        }
        return new Projection(paths, true);
    }

    private Projection(List<Path> paths, boolean makesColumns) {
        this.makesColumns = makesColumns;
        this.paths = paths;
        for (Path path : paths) {
            Wanted wanted = root;
            for (Path.Step step : path.steps()) {
                wanted = wanted.within.computeIfAbsent(step, first -> new Wanted());
            }
            wanted.isWhole = true;
        }
    }

    public List<Path> paths() {
        return paths;
    }

    /** Lists keep only the wanted elements, in their order. A map or list without a wanted part is left out. */
    public Item of(Item item) {
        if (makesColumns) {
            return columnsOf(item);
        }
        return select(item, root) instanceof Item selected ? selected : Item.EMPTY;
    }

    private Item columnsOf(Item item) {
        Map<String, Value> columns = new LinkedHashMap<>();
        paths.forEach(path -> columns.computeIfAbsent(columnName(path), first -> path.in(item)));
        return new Item(columns);
    }

    private static String columnName(Path path) {
        String name = "";
        for (Path.Step step : path.steps()) {
            name = (step instanceof Path.Name ? "" : name) + step;
        }
        return name;
    }

    private static @Nullable Value select(@Nullable Value value, @Nullable Wanted wanted) {
        if (value == null || wanted == null || wanted.isWhole) {
            return wanted == null ? null : value;
        }
        // AttributesToGet may name far more attributes than each item of a page has.
        Stream<Path.Step> steps = value instanceof Item map && map.attributes().size() < wanted.within.size()
                ? map.attributes().keySet().stream().sorted().map(Path.Name::new)
                : wanted.within.keySet().stream();
        Map<String, Value> selected = new LinkedHashMap<>();
        steps.forEach(step -> {
            Value part = select(Path.within(value, step), wanted.within.get(step));
            if (part != null) {
                selected.put(step.toString(), part);
            }
        });
        if (selected.isEmpty()) {
            return null;
        }
        return value instanceof Item ? new Item(selected) : new Value.ListOf(List.copyOf(selected.values()));
    }
}
