package dev.gramme.model.table;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class WireItemsTest {
    @Test
    void the_rest_of_a_set_that_is_too_large_is_not_looked_at() {
        ObjectNode value = JsonNodeFactory.instance.objectNode();
        ArrayNode set = value.putArray("SS");
        for (int i = 0; i < 3_000; i++) {
            set.add(i + "x".repeat(1_000));
        }
        set.add(false);

        assertThatThrownBy(() -> WireItems.value(value)).hasMessageContaining("exceeded the maximum allowed size");
    }
}
