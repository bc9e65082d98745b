package dev.gramme.model.item;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Operand;
import dev.gramme.model.expression.Path;
import dev.gramme.model.expression.Update;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Decodes an {@link ItemWrite}, a DynamoDB write with its condition and update, at the replica that applies it. Each
 * method mirrors one of {@link ItemWriteWriter}, and reads the fields in the order of the constructor's arguments. The
 * table of the result has only its keys and indexes.
 */
final class ItemWriteReader {
    private static final int SHOWN_BYTES = 3;

    private final ByteReader in;
    private final List<String> names = new ArrayList<>();
    private final List<Value> values = new ArrayList<>();

    private ItemWriteReader(Bytes bytes) {
        this.in = new ByteReader(bytes);
    }

    static ItemWrite decode(Bytes bytes) {
        return new ItemWriteReader(bytes).write();
    }

    /** Reads only the end of an encoded write. */
    static boolean returnsItem(Bytes bytes) {
        ItemWrite.Shown shown = new ItemWriteReader(
                        Bytes.of(Arrays.copyOfRange(bytes.array(), bytes.size() - SHOWN_BYTES, bytes.size())))
                .shown();
        return shown.returned() != ItemWrite.Returned.NONE || shown.onFailure();
    }

    private ItemWrite write() {
        return new ItemWrite(
                new Table("", key(), list(in, this::index), JsonNodeFactory.instance.objectNode()),
                StoredItems.decode(in.bytes("an item")),
                in.flag("delete"),
                in.flag("update") ? new Update(list(in, this::action), in.flag("expression")) : null,
                in.flag("condition") ? condition() : null,
                shown());
    }

    private ItemWrite.Shown shown() {
        return new ItemWrite.Shown(constant(ItemWrite.Returned.values()), in.flag("on failure"), in.flag("capacity"));
    }

    private KeySchema key() {
        List<KeySchema.Attribute> hashes = new ArrayList<>();
        List<KeySchema.Attribute> ranges = new ArrayList<>();
        for (int left = in.items("attributes", 1); left > 0; left--) {
            String name = name();
            int tag = in.u8("a type");
            int type = tag & ~ItemWriteWriter.FURTHER_HASH;
            if (type >= Value.Type.values().length) {
                throw new MalformedException("a key has the unknown type " + type);
            }
            // The first attribute and those with the flag belong to the partition key, the others to the sort key.
            (hashes.isEmpty() || tag != type ? hashes : ranges)
                    .add(new KeySchema.Attribute(name, Value.Type.values()[type]));
        }
        return new KeySchema(hashes, ranges);
    }

    private TableIndex index() {
        return new TableIndex(
                in.text("an index"),
                in.flag("global"),
                key(),
                in.flag("projection") ? new LinkedHashSet<>(list(in, this::name)) : null);
    }

    private Update.Action action() {
        return new Update.Action(constant(Update.Kind.values()), path(), operand());
    }

    private Condition condition() {
        Condition.Operator[] operators = Condition.Operator.values();
        int tag = in.count("a condition", ItemWriteWriter.FIRST_TEST + operators.length - 1);
        return switch (tag) {
            case ItemWriteWriter.ALL -> new Condition.All(list(in, this::condition));
            case ItemWriteWriter.ANY -> new Condition.Any(list(in, this::condition));
            case ItemWriteWriter.NOT ->
                new Condition.Not(list(in, this::condition).getFirst());
            default -> new Condition.Test(operators[tag - ItemWriteWriter.FIRST_TEST], list(in, this::operand));
        };
    }

    private Operand operand() {
        int tag = in.count("an operand", ItemWriteWriter.DIFFERENCE);
        if (tag == ItemWriteWriter.PATH) {
            return path();
        }
        if (tag == ItemWriteWriter.LITERAL) {
            return new Operand.Literal(list(in, this::value).getFirst());
        }
        List<Operand> parts = list(in, this::operand);
        return switch (tag) {
            case ItemWriteWriter.SIZE -> new Operand.Size(parts.getFirst());
            case ItemWriteWriter.IF_NOT_EXISTS -> new Operand.IfNotExists(parts.getFirst(), parts.getLast());
            case ItemWriteWriter.LIST_APPEND -> new Operand.ListAppend(parts.getFirst(), parts.getLast());
            default -> new Operand.Sum(parts.getFirst(), parts.getLast(), tag == ItemWriteWriter.DIFFERENCE);
        };
    }

    private Path path() {
        return new Path(list(in, this::step));
    }

    private Path.Step step() {
        return in.flag("name") ? new Path.Name(name()) : new Path.Position(in.count("a position", Integer.MAX_VALUE));
    }

    private String name() {
        return numbered(names, () -> in.text("a name"));
    }

    private Value value() {
        return numbered(
                values,
                () -> Objects.requireNonNull(
                        StoredItems.decode(in.bytes("a value")).get("")));
    }

    /**
     * Reads a name or value by its number. Each is spelled out only at its first use, where it has the next unused
     * number.
     */
    private <T> T numbered(List<T> known, Supplier<T> reading) {
        int number = in.count("the number of a name or value", known.size());
        if (number == known.size()) {
            known.add(reading.get());
        }
        return known.get(number);
    }

    private <T> T constant(T[] all) {
        return all[in.count("a constant", all.length - 1)];
    }

    static <T> List<T> list(ByteReader in, Supplier<T> reading) {
        List<T> all = new ArrayList<>();
        for (int left = in.items("parts", 1); left > 0; left--) {
            all.add(reading.get());
        }
        return all;
    }
}
