package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.gramme.client.cache.CacheKeys;
import dev.gramme.client.cache.SharedCache;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CacheKeysTest {
    private final CacheKeys keys = new CacheKeys("c");

    record User(@JsonIgnore int id) {}

    record Group(int id) {}

    static final class Opaque {
        private final Object inner;

        Opaque(Object inner) {
            this.inner = inner;
        }
    }

    @Test
    void different_arguments_have_different_keys_of_bounded_length() {
        Stream<Object> arguments = Stream.of(
                1,
                "1",
                "",
                "\uD800",
                "\uD801",
                SharedCache.NO_ARGUMENTS,
                new User(1),
                new User(2),
                new Group(1),
                TimeUnit.DAYS,
                ChronoUnit.DAYS,
                Map.of(1, "a"),
                Map.of("1", "a"),
                new Opaque(new User(1)),
                new Opaque(new Group(1)),
                new Object[] {"a, b", "c"},
                new Object[] {"a", "b, c"},
                new Object[] {"a", null},
                new Object[] {"a", "null"},
                LocalDate.of(2026, 1, 1),
                Optional.of(2),
                "é".repeat(2000) + 1,
                "é".repeat(2000) + 2);

        assertThat(arguments.map(keys::encode).map(StandardCharsets.UTF_8::encode))
                .doesNotHaveDuplicates()
                .allMatch(key -> key.remaining() <= 1024);
    }

    @Test
    void equal_collections_have_one_key_in_any_order() {
        TreeMap<String, Integer> map = new TreeMap<>(Map.of("a", 1, "b", 2));

        assertThat(keys.encode(map)).isEqualTo(keys.encode(new LinkedHashMap<>(map.descendingMap())));
        assertThat(keys.encode(new Opaque(map.keySet()))).isEqualTo(keys.encode(new Opaque(map.descendingKeySet())));
    }

    static final class Query {
        private final String text = "open";
        private final transient String tenant;
        private final Object trace = new Object();

        Query(String tenant) {
            this.tenant = tenant;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Query query && text.equals(query.text) && tenant.equals(query.tenant);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    @Test
    void a_key_has_exactly_the_fields_of_equals() {
        assertThat(keys.encode(new Query("north")))
                .isEqualTo(keys.encode(new Query("north")))
                .isNotEqualTo(keys.encode(new Query("south")))
                .doesNotContain("north");
    }

    record Account(int id, String tenant) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Account account && id == account.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    record Search(List<Account> accounts) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Search search && accounts.toString().equals(search.accounts.toString());
        }

        @Override
        public int hashCode() {
            return accounts.hashCode();
        }
    }

    @Test
    void a_nested_field_counts_exactly_if_an_enclosing_object_compares_it() {
        record Plain(Object content) {}
        Account north = new Account(1, "north");
        Account south = new Account(1, "south");
        Function<Account, Object> nested = each -> new Object[] {new Plain(Map.of(each, Optional.of(Set.of(each))))};

        assertThat(keys.encode(new Search(List.of(north)))).isNotEqualTo(keys.encode(new Search(List.of(south))));
        assertThat(keys.encode(nested.apply(north))).isEqualTo(keys.encode(nested.apply(south)));
    }

    static final class LazyProxy {
        final Object $$_hibernate_interceptor = new Group(1);
    }

    static final class Unsaved {
        @Override
        public boolean equals(Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    @Test
    void an_object_that_its_fields_do_not_identify_makes_no_key() {
        assertThatThrownBy(() -> keys.encode(new LazyProxy())).hasMessageContaining("can't be copied");
        assertThatThrownBy(() -> keys.encode(new Unsaved())).hasMessageContaining("more than its fields");
    }
}
