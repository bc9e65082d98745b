package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.SeenValues;
import dev.gramme.model.table.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A parsed UpdateExpression, such as {@code SET price = :p REMOVE tags[0]}. Its actions take effect together: all
 * operands and list positions refer to the item as it was before the update.
 *
 * @param isExpression false if it comes from DynamoDB's legacy parameter {@code AttributeUpdates}, whose type rules
 *     differ
 */
public record Update(List<Action> actions, boolean isExpression) {
    public enum Kind {
        SET,
        REMOVE,
        ADD,
        DELETE
    }

    /** @param operand of a removal, the path again */
    public record Action(Kind kind, Path path, Operand operand) {
        /** Returns what the path has afterwards; null for nothing. */
        private @Nullable Value result(Item item) {
            Value before = path.in(item);
            return switch (kind) {
                case SET -> operand.required(item);
                case REMOVE -> null;
                case ADD -> before == null ? operand.required(item) : added(before, item);
                case DELETE -> before == null ? null : changedSet(before, operand.required(item), Set::removeAll);
            };
        }

        private @Nullable Value added(Value before, Item item) {
            return switch (before) {
                case Value.Decimal number -> new Operand.Sum(path, operand, false).in(item);
                // Only the legacy parameters can add to a list.
                case Value.ListOf list -> new Operand.ListAppend(path, operand).in(item);
                default -> changedSet(before, operand.required(item), Set::addAll);
            };
        }

        private static @Nullable Value changedSet(
                Value before, Value given, BiConsumer<Set<Value.Scalar>, Set<Value.Scalar>> change) {
            if (!(before instanceof Value.SetOf set
                    && given instanceof Value.SetOf other
                    && set.type() == other.type())) {
                throw Operand.wrongType();
            }
            Set<Value.Scalar> elements = new LinkedHashSet<>(set.elements());
            change.accept(elements, other.elements());
            return elements.isEmpty() ? null : new Value.SetOf(set.type(), elements);
        }
    }

    /** Whether the update creates a missing item, even if only with its key. An update that only removes does not. */
    public boolean createsItem() {
        return actions.isEmpty()
                || actions.stream().anyMatch(action -> action.kind == Kind.SET || action.kind == Kind.ADD);
    }

    /** @throws Refusal if the values that it sets are too large for any item */
    public void checkSize() {
        long bytes = 0;
        for (Action action : actions) {
            bytes += action.kind == Kind.SET && action.operand instanceof Operand.Literal(Value value)
                    ? value.sizeBytes()
                    : 0;
            if (bytes > Item.MAX_BYTES) {
                throw Item.tooLargeAfterUpdate();
            }
        }
    }

    /** Returns the whole attributes that it sets whatever the item has. */
    public Item literals() {
        Map<String, Value> set = new LinkedHashMap<>();
        for (Action action : actions) {
            if (action.kind == Kind.SET
                    && action.path.steps().size() == 1
                    && action.operand instanceof Operand.Literal(Value value)) {
                set.put(action.path.attribute(), value);
            }
        }
        return new Item(set);
    }

    public List<Path> paths() {
        return actions.stream().map(Action::path).toList();
    }

    /** The attributes in which something changes. */
    public Set<String> attributes() {
        return actions.stream()
                .map(action -> action.path.attribute())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** @throws Refusal if the item does not allow one of the changes */
    public Item appliedTo(Item item) {
        SortedMap<Path, Value> written = new TreeMap<>(Path.ORDER);
        SortedSet<Path> removed = new TreeSet<>(Path.ORDER.reversed());
        long writtenBytes = 0;
        for (Action action : actions) {
            if (!isExpression) {
                checkSameType(action, item);
            }
            Value result = action.result(item);
            checkParent(action.path, item);
            if (result != null) {
                written.put(action.path, result);
                // Hundreds of actions may each copy the largest attribute.
                writtenBytes += result.sizeBytes();
                if (writtenBytes > Item.MAX_BYTES) {
                    throw Item.tooLargeAfterUpdate();
                }
            } else if (action.path.in(item) != null) {
                removed.add(action.path);
            }
        }
        SeenValues copies = new SeenValues();
        Value changed = item;
        for (Map.Entry<Path, Value> write : written.entrySet()) {
            changed = with(changed, write.getKey().steps(), write.getValue(), copies);
        }
        // From the end of each list, so that the other positions stay.
        for (Path path : removed) {
            changed = with(changed, path.steps(), null, copies);
        }
        return (Item) changed;
    }

    private static void checkSameType(Action action, Item item) {
        Value before = action.path.in(item);
        if (action.kind != Kind.SET
                && before != null
                && before.type() != action.operand.required(item).type()) {
            throw Refusal.invalid("Type mismatch for attribute to update");
        }
    }

    private static void checkParent(Path path, Item item) {
        Value parent = path.first(path.steps().size() - 1).in(item);
        if (!(path.steps().getLast() instanceof Path.Name ? parent instanceof Item : parent instanceof Value.ListOf)) {
            throw Refusal.invalid("The document path provided in the update expression is invalid for update");
        }
    }

    /**
     * @param value null to remove what is there
     * @param copies the maps and lists that this update has made, and changes in place. So each is copied only once
     */
    private static Value with(Value container, List<Path.Step> steps, @Nullable Value value, SeenValues copies) {
        Path.Step step = steps.getFirst();
        Value element = steps.size() == 1
                ? value
                : with(
                        Objects.requireNonNull(Path.within(container, step)),
                        steps.subList(1, steps.size()),
                        value,
                        copies);
        Value copy = copies.contains(container)
                ? container
                : container instanceof Item map
                        ? new Item(new LinkedHashMap<>(map.attributes()))
                        : new Value.ListOf(new ArrayList<>(((Value.ListOf) container).elements()));
        copies.add(copy);
        if (!(step instanceof Path.Position(int index))) {
            ((Item) copy).attributes().compute(step.toString(), (name, before) -> element);
            return copy;
        }
        List<Value> elements = ((Value.ListOf) copy).elements();
        if (element == null) {
            elements.remove(index);
        } else if (index < elements.size()) {
            elements.set(index, element);
        } else {
            elements.add(element);
        }
        return copy;
    }
}
