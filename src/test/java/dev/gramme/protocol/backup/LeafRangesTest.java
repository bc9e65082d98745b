package dev.gramme.protocol.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.protocol.message.Message;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeafRangesTest {
    @Test
    void ranges_are_read_as_they_were_written() {
        BitSet leaves = new BitSet();
        leaves.set(3);
        leaves.set(17, 21);
        leaves.set(4095);
        assertEquals("3,17-20,4095", LeafRanges.text(leaves));
        assertEquals(
                List.of(new Message.LeafRange(3, 3), new Message.LeafRange(17, 20), new Message.LeafRange(4095, 4095)),
                LeafRanges.parse(LeafRanges.text(leaves), 4096));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "-1", "3-", "5-4", "4,4", "4,2", "4096", "0-4096", "99999999999", "1,,2"})
    void anything_else_is_refused_with_an_example(String text) {
        MalformedException refused = assertThrows(MalformedException.class, () -> LeafRanges.parse(text, 4096));
        assertTrue(String.valueOf(refused.getMessage()).contains("such as 3,17-20, not '" + text + "'"));
    }
}
