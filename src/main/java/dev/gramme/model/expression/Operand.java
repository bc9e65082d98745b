package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A part of a DynamoDB expression that has a value: a {@link Path}, a literal, a function call or a sum. {@link #in}
 * evaluates it for an item.
 */
public sealed interface Operand
        permits Path, Operand.Literal, Operand.Size, Operand.IfNotExists, Operand.ListAppend, Operand.Sum {
    /** Returns null if the item has no such value. */
    @Nullable
    Value in(Item item);

    /** Returns the value that an update needs. */
    default Value required(Item item) {
        Value value = in(item);
        if (value == null) {
            throw Refusal.invalid("The provided expression refers to an attribute that does not exist in the item");
        }
        return value;
    }

    /** Returns the paths that the operand reads. */
    default Stream<Path> paths() {
        return switch (this) {
            case Path path -> Stream.of(path);
            case Literal literal -> Stream.empty();
            case Size size -> size.of().paths();
            case IfNotExists call ->
                Stream.concat(call.path().paths(), call.otherwise().paths());
            case ListAppend call ->
                Stream.concat(call.first().paths(), call.second().paths());
            case Sum sum -> Stream.concat(sum.first().paths(), sum.second().paths());
        };
    }

    static Refusal wrongType() {
        return Refusal.invalid("An operand in the update expression has an incorrect data type");
    }

    record Literal(Value value) implements Operand {
        @Override
        public Value in(Item item) {
            return value;
        }
    }

    record Size(Operand of) implements Operand {
        @Override
        public @Nullable Value in(Item item) {
            int size = switch (of.in(item)) {
                case Value.Text text -> text.text().length();
                case Value.Binary binary -> binary.sizeBytes();
                case Value.SetOf set -> set.elements().size();
                case Value.ListOf list -> list.elements().size();
                case Item map -> map.attributes().size();
                case null, default -> -1;
            };
            return size < 0 ? null : new Value.Decimal(BigDecimal.valueOf(size));
        }
    }

    record IfNotExists(Operand path, Operand otherwise) implements Operand {
        @Override
        public @Nullable Value in(Item item) {
            Value value = path.in(item);
            return value != null ? value : otherwise.in(item);
        }
    }

    record ListAppend(Operand first, Operand second) implements Operand {
        @Override
        public Value in(Item item) {
            if (first.required(item) instanceof Value.ListOf(List<Value> one)
                    && second.required(item) instanceof Value.ListOf(List<Value> other)) {
                // Each element takes at least a byte. Calls can still lie within each other through if_not_exists.
                if (one.size() + other.size() > Item.MAX_BYTES) {
                    throw Item.tooLargeAfterUpdate();
                }
                List<Value> both = new ArrayList<>(one.size() + other.size());
                both.addAll(one);
                both.addAll(other);
                return new Value.ListOf(both);
            }
            throw wrongType();
        }
    }

    record Sum(Operand first, Operand second, boolean subtracts) implements Operand {
        @Override
        public Value in(Item item) {
            if (first.required(item) instanceof Value.Decimal(BigDecimal one)
                    && second.required(item) instanceof Value.Decimal(BigDecimal other)) {
                return Value.Decimal.sum(one, subtracts ? other.negate() : other);
            }
            throw wrongType();
        }
    }
}
