package dev.gramme.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostAndPortTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:7101", "node-1.gramme:0", "[::1]:65535"})
    void a_parsed_address_is_printed_unchanged(String text) {
        assertEquals(text, HostAndPort.parse(text).toString());
    }

    @Test
    void a_name_that_begins_like_a_loopback_address_is_none() {
        assertTrue(HostAndPort.parse("127.0.1.1:8080").isLoopback());
        assertFalse(HostAndPort.parse("127.0.0.1.example.com:8080").isLoopback());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "host", ":1", "host:", "host:x", "host:-1", "host:65536", "::1:7101", "[]:1"})
    void the_error_names_text_that_is_not_an_address(String text) {
        IllegalArgumentException error = assertThrows(IllegalArgumentException.class, () -> HostAndPort.parse(text));
        assertTrue(error.getMessage().contains("'" + text + "'"), error::getMessage);
    }
}
