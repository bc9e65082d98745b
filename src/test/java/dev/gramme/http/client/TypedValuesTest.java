package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.type.TypeReference;
import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.Gramme;
import dev.gramme.client.Range;
import dev.gramme.client.RequestFailedException;
import dev.gramme.http.RestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Values, operands of changes and operands of queries have the same form. */
@Timeout(120)
class TypedValuesTest {
    private static RestServer server;
    private static Gramme gramme;

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = new RestServer(directory);
        gramme = Gramme.connect(server.url());
        gramme.ensure("strong", Map.of("consistency", "strong"));
        gramme.ensure("documents", Map.of("conflictPolicy", "merge"));
    }

    @AfterAll
    static void stop() {
        gramme.close();
        server.close();
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Card.class, name = "card"),
        @JsonSubTypes.Type(value = Cash.class, name = "cash")
    })
    interface Payment {}

    record Card(String number) implements Payment {}

    record Cash(int sum) implements Payment {}

    enum State {
        @JsonProperty("paid")
        PAID
    }

    record Sku(@JsonValue String text) {}

    record Order(
            State state,
            Sku sku,
            LocalDate due,
            @JsonFormat(pattern = "yyyyMMdd") LocalDate sent,
            @JsonFormat(pattern = "dd.MM.yyyy") List<LocalDate> calls,
            Optional<OffsetDateTime> at,
            List<Payment> payments) {}

    private static final LocalDate DAY = LocalDate.of(2026, 2, 2);
    private static final Order ORDER = new Order(
            State.PAID,
            new Sku("tea"),
            DAY,
            DAY,
            List.of(DAY),
            Optional.of(OffsetDateTime.parse("2026-02-02T10:00+01:00")),
            List.of(new Card("1"), new Cash(2)));

    @Test
    void a_query_finds_each_field_by_its_java_value() {
        gramme.ensure(
                "orders",
                Map.of(
                        "indexes",
                        Map.of(
                                "state",
                                List.of("/state", "/sent"),
                                "sku",
                                List.of("/sku", "/due"),
                                "call",
                                List.of("/calls/~*"),
                                "at",
                                List.of("/at"))));
        Bucket<Order> orders = gramme.bucket("orders", Order.class);
        orders.put("k", ORDER);

        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(RequestFailedException.class)
                .untilAsserted(() -> {
                    assertThat(orders.query(
                                    "state", State.PAID, Range.all().from(DAY).to(DAY.plusDays(1))))
                            .map(Bucket.Entry::value)
                            .containsExactly(ORDER);
                    assertThat(orders.query("sku", new Sku("tea"), Range.all().to("2026-03")))
                            .hasSize(1);
                    assertThat(orders.query("call", DAY, Range.all())).hasSize(1);
                    assertThat(orders.query("at", ORDER.at.orElseThrow(), Range.all()))
                            .hasSize(1);
                });
        assertThat(gramme.bucket("orders", String.class).get("k").orElseThrow()).contains("\"due\":\"2026-02-02\"");
    }

    @Test
    void a_change_writes_and_compares_each_field_as_a_put_does() {
        Bucket<Order> orders = gramme.bucket("strong", Order.class);
        orders.patch(
                "k",
                Change.set("/state", State.PAID)
                        .and(Change.set("/sku", ORDER.sku))
                        .and(Change.set("/due", DAY))
                        .and(Change.set("/sent", DAY))
                        .and(Change.add("/calls", DAY))
                        .and(Change.set("/at", ORDER.at))
                        .and(Change.set("/payments", List.of(new Card("1"), new Card("old")))));

        Order patched = orders.patchAndGet(
                "k",
                Change.appendAll("/payments", List.of(new Cash(2)))
                        .and(Change.discardAll("/payments", Set.of(new Card("old"))))
                        .ifEquals("/sent", DAY)
                        .ifEquals("/calls", List.of(DAY))
                        .onlyIf("/calls", "contains", DAY));

        assertThat(patched).isEqualTo(ORDER);
    }

    @Test
    void generic_values_keep_the_types_of_their_elements() {
        record Box<V>(V content) {}
        assertComesBack(new TypeReference<List<Payment>>() {}, ORDER.payments);
        assertComesBack(new TypeReference<Map<String, List<Payment>>>() {}, Map.of("ann", ORDER.payments));
        assertComesBack(new TypeReference<Box<Payment>>() {}, new Box<>(new Cash(1)));
        assertComesBack(new TypeReference<Box<Instant>>() {}, new Box<>(Instant.ofEpochSecond(1, 5)));
    }

    private static <T> void assertComesBack(TypeReference<T> type, T value) {
        gramme.bucket("plain", type).put("generic", value);
        assertThat(gramme.bucket("plain", type).get("generic")).contains(value);
    }

    @Test
    void a_subclass_without_a_type_id_keeps_its_fields() {
        interface Animal {}
        record Dog(String name) implements Animal {}
        gramme.bucket("plain", new TypeReference<List<Animal>>() {}).unchecked().put("dogs", List.of(new Dog("Rex")));

        assertThat(gramme.bucket("plain", String.class).get("dogs")).contains("[{\"name\":\"Rex\"}]");
    }

    @Test
    void add_all_adds_each_element() {
        record Cart(Set<String> items) {}
        assertThat(gramme.bucket("documents", Cart.class)
                        .patchAndGet("ann", Change.addAll("/items", List.of("tea", "milk")))
                        .items)
                .containsOnly("tea", "milk");
    }

    @Test
    void a_stored_null_is_no_value() {
        gramme.bucket("nulls", String.class).put("k", "null");
        Bucket<Integer> numbers = gramme.bucket("nulls", Integer.class);

        assertThat(numbers.get("k")).isEmpty();
        assertThat(numbers.getAll(List.of("k", "other"))).isEmpty();
        assertThat(numbers.list(Range.all())).isEmpty();
        assertThat(numbers.update("k", 0, n -> n + 1)).isEqualTo(1);
    }

    @Test
    void equal_siblings_are_one_value() {
        Bucket<String> texts = gramme.bucket("plain", String.class);
        texts.putBlind("same", "{\"a\":1,\"b\":2}");
        texts.putBlind("same", "{\"a\":1,\"b\":2}");
        assertThat(texts.get("same")).isPresent();

        texts.putBlind("same", "{\"b\":2, \"a\":1}");
        assertThat(gramme.bucket("plain", Object.class).get("same")).contains(Map.of("a", 1, "b", 2));
    }

    static class Tariff {
        public int price = 100;
    }

    static final class Reduced extends Tariff {
        private final transient int less;

        Reduced(int less) {
            this.less = less;
        }
    }

    static final class Hidden {
        private String name;
        private int logins;
        private Tariff tariff = new Tariff();

        @JsonIgnore
        boolean isSelected;

        public String getName() {
            return name == null ? "guest" : name;
        }
    }

    private static <T> void assertRefused(Class<T> type, T value, String reason) {
        Bucket<T> bucket = gramme.bucket("refused", type);
        assertThatThrownBy(() -> bucket.put("k", value))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
        assertThat(bucket.get("k")).isEmpty();
    }

    @Test
    void a_value_that_would_not_come_back_as_its_class_is_refused() {
        record Plans(Set<Tariff> all) {}
        record Job(Runnable step) {}
        record Step(int number) implements Runnable {
            @Override
            public void run() {}
        }
        assertRefused(Plans.class, new Plans(Set.of(new Reduced(30))), "value.all[] would come back as a");
        assertRefused(Job.class, new Job(new Step(1)), "can't be read back");
        record Both(Hidden first, Tariff second) {}
        Hidden user = new Hidden();
        user.logins++;
        assertRefused(Both.class, new Both(user, new Reduced(30)), "value.second");
    }

    @Test
    void a_field_that_the_mapping_leaves_out_is_reported_once() {
        Hidden user = new Hidden();
        user.logins++;
        user.tariff = new Reduced(30);
        List<String> warnings = ClientWarnings.during(() -> {
            gramme.bucket("plain", Hidden.class).put("hidden", user);
            gramme.bucket("plain", Hidden.class).update("hidden", null, old -> user);
        });

        assertThat(warnings).singleElement().asString().contains("value.logins");
    }

    @Test
    void a_loss_that_the_class_asks_for_is_accepted() {
        record Form(
                Set<Hidden> users,
                Map<String, Object> any,
                Optional<String> unset,
                @JsonFormat(pattern = "yyyy-MM-dd HH:mmXXX") ZonedDateTime at) {}
        Hidden user = new Hidden();
        user.isSelected = true;
        gramme.bucket("plain", Form.class)
                .put(
                        "form",
                        new Form(
                                Set.of(user, new Hidden()),
                                Map.of("n", 7L, "day", DAY, "ids", Map.of(1, Set.of(0.1f))),
                                null,
                                ZonedDateTime.parse("2027-03-01T09:00:30+01:00[Europe/Rome]")));

        assertThat(gramme.bucket("plain", String.class).get("form").orElseThrow())
                .contains("\"2027-03-01 09:00+01:00\"");
    }

    @Test
    void a_time_keeps_its_zone_and_an_index_also_finds_those_that_were_stored_without() {
        record Meeting(String room, ZonedDateTime at) {}
        ZonedDateTime at = ZonedDateTime.parse("2027-03-01T09:00+01:00[Europe/Rome]");
        gramme.ensure("meetings", Map.of("indexes", Map.of("at", List.of("/at"), "room", List.of("/room", "/at"))));
        Bucket<Meeting> meetings = gramme.bucket("meetings", Meeting.class);
        meetings.put("new", new Meeting("a", at));
        meetings.put("old", new Meeting("a", at.withFixedOffsetZone()));

        assertThat(meetings.get("new")).contains(new Meeting("a", at));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(RequestFailedException.class)
                .untilAsserted(() -> {
                    assertThat(meetings.query("at", at, Range.all().pageSize(1)))
                            .hasSize(2);
                    assertThat(meetings.query("room", "a", Range.all().from(at)))
                            .hasSize(2);
                });
        assertThat(meetings.query("room", "a", Range.all().to(at))).isEmpty();
    }
}
