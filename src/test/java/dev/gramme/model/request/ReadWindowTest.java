package dev.gramme.model.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ReadWindowTest {
    @Test
    void many_reads_are_in_flight_only_while_all_values_were_small() {
        ReadWindow window = new ReadWindow();
        assertEquals(4, window.size(16));

        window.ended(0);
        assertEquals(16, window.size(16));

        window.ended(1 << 20);
        window.ended(100);
        assertEquals(4, window.size(16));

        window.ended(12_000_000);
        assertEquals(1, window.size(16));
    }
}
