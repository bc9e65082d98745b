package dev.gramme.model.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Bytes;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SlicesTest {
    private static <W extends ByteWriter> W filled(W out, int seed) {
        Random random = new Random(seed);
        for (int left = random.nextInt(7); left > 0; left--) {
            byte[] bytes = new byte[3 + random.nextInt(1_500)];
            random.nextBytes(bytes);
            out.shared(bytes, 2, bytes.length - 3);
        }
        return out;
    }

    @Test
    void slices_and_their_ranges_have_the_written_bytes_after_the_writer_is_reused() {
        SliceWriter out = new SliceWriter();
        Random random = new Random(1);
        for (int seed = 0; seed < 1_000; seed++) {
            Bytes plain = filled(new ByteWriter(0), seed).toBytes();
            Slices slices = filled(out.clear(), seed).toSlices();
            assertEquals(plain.size(), out.size());
            filled(out.clear(), seed + 1);
            int to = random.nextInt(plain.size() + 1);
            int from = random.nextInt(to + 1);

            assertEquals(plain, slices.toBytes());
            assertEquals(
                    new ByteWriter(0)
                            .u8('h')
                            .raw(plain.array(), from, to - from)
                            .toBytes(),
                    slices.rangeBehind(Bytes.utf8("h"), from, to).toBytes());
        }
    }

    private static Slices endingWith(String last) {
        SliceWriter out = new SliceWriter();
        out.bytes(Bytes.utf8("x".repeat(1_000) + last));
        return out.toSlices();
    }

    @Test
    void only_equal_encodings_match() {
        assertTrue(endingWith("a").matches(endingWith("a")));
        assertFalse(endingWith("a").matches(endingWith("b")));
        assertFalse(endingWith("a").matches(endingWith("ab")));
    }
}
