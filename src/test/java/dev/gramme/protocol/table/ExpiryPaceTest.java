package dev.gramme.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExpiryPaceTest {
    @Test
    void a_search_that_has_only_waited_does_not_delay_the_next() {
        assertThat(TableUpkeep.restMillis(12_000, 256 + 24)).isLessThan(TableUpkeep.DEFAULT_PAUSE_MILLIS);
        assertThat(TableUpkeep.restMillis(12_000, 1_000_000)).isEqualTo(240_000);
    }
}
