package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Dot;
import org.junit.jupiter.api.Test;

class CurrentBootDotsTest {
    @Test
    void dots_from_before_this_boot_are_not_included() {
        CurrentBootDots dots = new CurrentBootDots();

        dots.minted(new Dot(7, 100));
        dots.minted(new Dot(7, 101));

        assertTrue(dots.contains(new Dot(7, 100)));
        assertTrue(dots.contains(new Dot(7, 101)));
        assertFalse(dots.contains(new Dot(7, 99)), "an earlier copy of the disk may have it");
        assertFalse(dots.contains(new Dot(8, 100)));
    }

    @Test
    void a_counter_that_does_not_rise_violates_an_invariant() {
        CurrentBootDots dots = new CurrentBootDots();
        dots.minted(new Dot(7, 100));
        dots.minted(new Dot(8, 5));

        assertThatIllegalStateException()
                .isThrownBy(() -> dots.minted(new Dot(8, 5)))
                .withMessageContaining("counters only rise");
    }
}
