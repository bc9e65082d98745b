package dev.gramme.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.encoding.SliceWriter;
import dev.gramme.model.encoding.Slices;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The state that a delta yields is in pieces, and is read without joining them first. */
class StateInPiecesTest {
    private static Slices pieces(VersionSet state) {
        SliceWriter out = new SliceWriter();
        StateCodec.write(out, state);
        return out.toSlices();
    }

    @Test
    void any_state_is_read_as_it_was_written() {
        RandomMessages random = new RandomMessages(new Random(1));
        for (int i = 0; i < 2_000; i++) {
            VersionSet state = i % 2 == 0 ? random.state() : random.strongState();

            assertThat(StateCodec.read(pieces(state))).isEqualTo(StateCodec.decode(StateCodec.encode(state)));
        }
    }

    @Test
    void the_value_is_found_behind_many_actors_with_the_longest_counters() {
        CausalContext context = CausalContext.EMPTY;
        for (int actor = 1; actor <= 200; actor++) {
            Dot dot = new Dot(actor, Long.MAX_VALUE / 2);
            context = context.join(CausalContext.of(dot));
            Content content = new Content(false, Bytes.of(new byte[20_000]), "", new TreeMap<>(), Bytes.EMPTY, 1);
            VersionSet state = new VersionSet(context, List.of(new Version(dot, 1, content)));

            assertThat(StateCodec.read(pieces(state))).isEqualTo(state);
        }
    }

    @Test
    void a_state_that_is_cut_short_is_malformed() {
        RandomMessages random = new RandomMessages(new Random(2));
        for (int i = 0; i < 20; i++) {
            Slices whole = pieces(random.state());
            for (int size = 0; size < whole.size(); size++) {
                Slices cut = whole.rangeBehind(Bytes.EMPTY, 0, size);
                assertThrows(MalformedException.class, () -> StateCodec.read(cut));
            }
        }
    }
}
