package dev.gramme.model.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gramme.testing.Allocations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeIdTest {
    @ParameterizedTest
    @ValueSource(strings = {"a", "0", "azAZ09._-"})
    void letters_and_digits_may_be_followed_by_dots_dashes_and_underscores(String name) {
        assertThat(new NodeId(name).name()).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".a", "-a", "_a", "a b", "a/", "a:", "a@", "a[", "a`", "a{", "é", "a\n"})
    void other_names_are_refused(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> new NodeId(name));
    }

    @Test
    void checking_a_name_allocates_nothing_but_the_id() {
        assertThat(Allocations.leastBytesOf(() -> new NodeId("node-1"))).isLessThan(32);
    }

    @Test
    void a_name_has_at_most_64_characters() {
        assertThat(new NodeId("n".repeat(64)).name()).hasSize(64);
        assertThatIllegalArgumentException().isThrownBy(() -> new NodeId("n".repeat(65)));
    }
}
