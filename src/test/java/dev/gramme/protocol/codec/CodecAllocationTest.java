package dev.gramme.protocol.codec;

import static dev.gramme.testing.Allocations.leastBytesOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Bounds the temporary objects for the usual state: one value without metadata. They hold without escape analysis. */
class CodecAllocationTest {
    private final Dot dot = new Dot(1, 1);
    private final VersionSet state = new VersionSet(
            CausalContext.of(dot), List.of(new Version(dot, 1, Content.value(Bytes.utf8("tea"), "text/plain"))));

    @Test
    void measuring_hashing_and_encoding_allocate_little() {
        ByteWriter out = new ByteWriter(1_000);

        assertThat(leastBytesOf(() -> StateCodec.sizeHint(state))).isLessThan(64);
        assertThat(leastBytesOf(() -> StateDigest.of(state))).isLessThan(128);
        assertThat(leastBytesOf(() -> StateCodec.write(out.clear(), state))).isLessThan(112);
        assertThat(leastBytesOf(state::values)).isLessThan(64);
    }

    @Test
    void decoding_a_write_allocates_little_more_than_the_message() {
        Bytes put = MessageCodec.encode(new Message.ReplicaPut(1, Key.of("b", "k"), state, null, PurgeFence.NONE));

        assertThat(leastBytesOf(() -> MessageCodec.decode(put))).isLessThan(1_100);
    }
}
