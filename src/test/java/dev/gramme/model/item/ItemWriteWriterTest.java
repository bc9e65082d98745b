package dev.gramme.model.item;

import static dev.gramme.model.item.ItemWrites.STRONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Update;
import dev.gramme.model.item.ItemWrite.Returned;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class ItemWriteWriterTest {
    private static final ItemWrite EVERYTHING = ItemWrites.of(
            STRONG,
            "SET a[2].b = if_not_exists(c, :n) + :n, d = e - :n, f = list_append(f, :l) REMOVE g ADD h :n DELETE i :s",
            "NOT (a = :n OR size(b) BETWEEN :n AND :n) AND c IN (:l, :s) AND contains(d, :n)",
            Returned.UPDATED_OLD,
            Map.of(
                    "n", ItemWrites.number(-7),
                    "l", new Value.ListOf(List.of(new Value.Null(), new Value.Bool(false), ItemWrites.KEY)),
                    "s", new Value.SetOf(Value.Type.BS, Set.of(new Value.Binary(Bytes.utf8("ä"))))));

    @Test
    void the_proposer_gets_the_write_and_the_keys_of_its_table() {
        ItemWrite read = ItemWriteReader.decode(ItemWriteWriter.encode(EVERYTHING));

        assertThat(new ItemWrite(STRONG, read.item(), read.isDelete(), read.update(), read.condition(), read.shown()))
                .isEqualTo(EVERYTHING);
        assertThat(read.table().key()).isEqualTo(STRONG.key());
        assertThat(read.table().indexes()).isEqualTo(STRONG.indexes());
    }

    @Test
    void the_bytes_stay_as_other_versions_read_them() {
        CRC32C crc = new CRC32C();
        crc.update(ItemWriteWriter.encode(EVERYTHING).array());
        crc.update(Bytes.utf8(Arrays.deepToString(new Object[] {
                    Condition.Operator.values(), Update.Kind.values(), Value.Type.values(), Returned.values()
                }))
                .array());

        assertThat(crc.getValue()).isEqualTo(1_194_196_929L);
    }

    @Test
    void a_long_value_is_sent_once_however_often_it_is_used() {
        ItemWrite write = ItemWrites.of(
                STRONG,
                "DELETE",
                "a = :v OR ".repeat(200) + "a = :v",
                Returned.NONE,
                Map.of("v", new Value.Text("x".repeat(100_000))));

        assertThat(ItemWriteWriter.encode(write).size()).isLessThan(103_000);
    }

    @Test
    void values_that_fit_no_message_are_refused() {
        Supplier<Value> escaped = () -> new Value.Text("\1".repeat(600_000));
        ItemWrite write = ItemWrites.of(
                STRONG,
                "DELETE",
                "a IN (:a, :b, :c)",
                Returned.NONE,
                Map.of("a", escaped.get(), "b", escaped.get(), "c", escaped.get()));

        assertThatThrownBy(() -> ItemWriteWriter.encode(write)).hasMessageContaining("exceeds max size");
    }
}
