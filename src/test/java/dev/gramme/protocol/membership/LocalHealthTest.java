package dev.gramme.protocol.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocalHealthTest {
    @Test
    void more_nacks_than_proxies_do_not_shorten_a_timeout() {
        LocalHealth health = new LocalHealth(Timings.DEFAULT);

        health.worsen(-1);

        assertThat(health.stretch(100)).isEqualTo(100);
    }
}
