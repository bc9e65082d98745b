package dev.gramme.protocol.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BundledAnswerTest {
    private static final List<BundledAnswer> ANSWERS = List.of(
            new BundledAnswer(200, Map.of("Gramme-Root", "a0", "Gramme-Stamp", "7"), Bytes.utf8("a page")),
            new BundledAnswer(409, Map.of(), Bytes.EMPTY));

    @Test
    void decoded_answers_equal_the_originals() {
        assertEquals(ANSWERS, BundledAnswer.decode(BundledAnswer.encode(ANSWERS)));
    }

    @Test
    void a_missing_end_is_detected() {
        byte[] bytes = BundledAnswer.encode(ANSWERS);
        for (int i = 0; i < bytes.length; i++) {
            byte[] cut = Arrays.copyOf(bytes, i);
            assertThrows(MalformedException.class, () -> BundledAnswer.decode(cut));
        }
        assertThrows(MalformedException.class, () -> BundledAnswer.decode(Arrays.copyOf(bytes, bytes.length + 1)));
    }
}
