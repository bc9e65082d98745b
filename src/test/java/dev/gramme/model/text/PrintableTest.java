package dev.gramme.model.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

class PrintableTest {
    @Test
    void control_characters_become_visible() {
        assertEquals("a\\n\\t\\u001b[2Jb\\u202e\\u0000", Printable.of("a\n\t\u001b[2Jb\u202e\u0000"));
    }

    @Test
    void other_text_stays_as_it_is() {
        String text = "C:\\new ü 漢 \ud83d\ude00";
        assertSame(text, Printable.of(text));
    }
}
