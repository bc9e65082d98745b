package dev.gramme.model.document.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.document.WritableDocument;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.message.StateDelta;
import dev.gramme.testing.Allocations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChangeCostTest {
    private static final int FIELDS = 4_000;

    private VersionSet state = VersionSet.EMPTY;
    private long counter;

    /** Applies changes that share a version, and returns the bytes that owners log and send for it. */
    private int change(List<String> patches) {
        List<WritableDocument.Asked> asked = patches.stream()
                .map(json -> new WritableDocument.Asked(
                        new Dot(1, ++counter), Change.patch(Replica.utf8(json)).asPatch(Bytes.utf8("key " + counter))))
                .toList();
        long time = HybridLogicalClock.firstOf(1_000_000 + counter);
        VersionSet before = state;
        Content content = DocumentState.of(before)
                .with(asked, CausalContext.EMPTY, time, RetryWindow.DEFAULT, 1_000_000 + counter)
                .content();
        state = before.put(before.context(), new Version(asked.getLast().dot(), time, content));
        StateDelta delta = StateDeltas.ofVersions(before, state);
        return delta == null ? content.value().size() : StateDeltas.sizeHint(delta);
    }

    private static String setting(IntStream fields, Object value) {
        return fields.mapToObj(field -> "'/f" + field + "':" + value)
                .collect(Collectors.joining(",", "{'set':{", "}}"));
    }

    @Test
    void one_field_of_a_large_and_old_document_takes_few_bytes_also_when_the_journal_is_shortened() {
        for (int rewrite = 0; rewrite < 13; rewrite++) {
            change(List.of(setting(IntStream.range(0, FIELDS), rewrite)));
        }
        assertThat(change(List.of(setting(IntStream.of(1), "'of another length'"))))
                .isLessThan(8_000);
        for (int first = 0; first < 20_000; first += 1_000) {
            change(IntStream.range(first, first + 1_000)
                    .mapToObj(i -> setting(IntStream.of(i * 7 % FIELDS), i))
                    .toList());
        }
        int limit = RetryWindow.DEFAULT.documentChanges() * 17 / 16;
        change(Collections.nCopies(limit - remembered() - 5, setting(IntStream.of(0), 0)));

        List<Integer> costs = IntStream.range(0, 10)
                .mapToObj(i -> change(List.of(setting(IntStream.of(i * 400), "1" + "0".repeat(i)))))
                .toList();

        System.out.println("bytes for one field of "
                + state.siblings().getFirst().content().value().size() + ": " + costs);
        assertThat(remembered()).isLessThan(limit - 500);
        assertThat(costs).allMatch(bytes -> bytes < 8_000);
    }

    @Test
    void repeated_elements_are_removed_in_one_pass_over_their_list() {
        Stamp written = new Stamp(new Dot(1, 1), 1);
        Field root = new Field();
        Edit edit = Edit.empty();
        for (int i = 0; i < 6; i++) {
            root.parts.add(new Part(Part.Kind.APPENDED, written, i, "0", /* isCounted= */ true));
        }
        for (int index : List.of(5, 1, 3)) {
            edit.removals().add(new Removal.One("", Part.Kind.APPENDED, written.dot(), index, Part.hashOf("0")));
        }
        List<Integer> removed = new ArrayList<>();

        edit.applyToParts(
                root,
                CausalContext.EMPTY,
                List::of,
                part -> removed.add(part.value().index()));

        assertThat(removed).containsExactly(1, 3, 5);
    }

    @Test
    void an_order_names_each_hash_as_stored_documents_do() {
        LongStream.concat(LongStream.of(0, -1, Long.MIN_VALUE, Long.MAX_VALUE), new Random(1).longs(1_000))
                .forEach(hash -> assertThat(Shown.name(hash)).isEqualTo(Long.toUnsignedString(hash, 36)));
    }

    @Test
    void saving_a_long_list_with_one_edit_allocates_little_for_each_element() {
        Replica replica = new Replica(1, new Replica.Clock());
        List<String> elements =
                IntStream.range(0, FIELDS).mapToObj(i -> "" + (i % 50 + 1)).collect(Collectors.toList());
        replica.patch("{'append':{'/l':" + elements + "}}");
        elements.set(9, "77");
        replica.put("{'l':" + elements + "}", replica.context());
        elements.set(9, "78");
        String saved = "{'l':" + elements + "}";

        long bytes = Allocations.bytesOf(() -> replica.put(saved, replica.context()));

        System.out.println("bytes allocated for each element: " + bytes / FIELDS);
        assertThat(bytes / FIELDS).isLessThan(7_500);
    }

    private int remembered() {
        return DocumentCodec.decode(state.siblings().getFirst().content().value())
                .journal
                .stored
                .size();
    }
}
