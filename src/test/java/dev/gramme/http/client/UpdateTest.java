package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import dev.gramme.client.Bucket;
import dev.gramme.client.ConditionFailedException;
import dev.gramme.client.Gramme;
import dev.gramme.client.Stored;
import dev.gramme.client.Transaction;
import dev.gramme.http.RestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An update changes only what its function changes. JSON is written with single quotes here. */
@Timeout(120)
class UpdateTest {
    private static final TypeReference<Map<String, Object>> MAP = new TypeReference<>() {};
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

    record Stock(int left) {}

    record Line(String sku, int count) {}

    record Order(int total, List<Line> lines, Set<Line> extras, Map<String, Line> byName) {}

    private static void store(String bucket, String key, String json) {
        gramme.bucket(bucket, String.class).put(key, json.replace('\'', '"'));
    }

    private static String stored(String bucket, String key) {
        return gramme.bucket(bucket, String.class).get(key).orElseThrow().replace('"', '\'');
    }

    private static <T> String updated(String json, TypeReference<T> type, UnaryOperator<T> function) {
        store("strong", "k", json);
        gramme.bucket("strong", type).update("k", null, function);
        return stored("strong", "k");
    }

    private static Stock plusOne(Stock stock) {
        return new Stock(stock.left + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "strong", "documents"})
    void unknown_fields_the_expiry_and_the_metadata_stay(String name) {
        Bucket<String> raw = gramme.bucket(name, String.class);
        raw.expiringAfter(Duration.ofMillis(3_599_987))
                .withMetadata(Map.of("By", "ann"))
                .put("tea", "{\"buyers\":[\"ann\"],\"left\":4}");
        Stored<String> before = raw.read("tea").orElseThrow();

        gramme.bucket(name, Stock.class).update("tea", null, UpdateTest::plusOne);

        assertThat(before.expires()).isPresent();
        assertThat(raw.read("tea"))
                .contains(new Stored<>(
                        before.value().replace('4', '5'), before.expires(), Map.of("by", "ann"), before.contentType()));
        raw.expiringAfter(Duration.ofDays(1)).update("tea", "", text -> text);
        assertThat(raw.read("tea").orElseThrow().expires().orElseThrow())
                .isAfter(before.expires().orElseThrow());
    }

    @Test
    void a_value_without_an_expiry_does_not_get_that_of_its_bucket() {
        store("later", "k", "{'left':1}");
        gramme.ensure("later", Map.of("ttlSeconds", 600));
        Bucket<Stock> stock = gramme.bucket("later", Stock.class);

        stock.update("k", null, UpdateTest::plusOne);
        stock.update("new", new Stock(0), UpdateTest::plusOne);

        assertThat(stock.read("k").orElseThrow().expires()).isEmpty();
        assertThat(stock.read("new").orElseThrow().expires()).isPresent();
    }

    /** The client recognises this refusal by the server's message alone, here and in the next test. */
    @Test
    void a_value_that_expires_during_the_function_does_not_come_back() {
        Bucket<Stock> stock = gramme.bucket("plain", Stock.class);
        stock.expiringAfter(Duration.ofSeconds(1)).put("brief", new Stock(7));

        Stock result = stock.update("brief", new Stock(0), old -> {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> stock.get("brief").isEmpty());
            return plusOne(old);
        });

        assertThat(result).isEqualTo(new Stock(1));
    }

    @Test
    @Tag("slow")
    void a_transaction_fails_its_condition_if_the_value_has_expired_since_it_was_read() {
        Bucket<Stock> stock = gramme.bucket("strong", Stock.class);
        stock.expiringAfter(Duration.ofSeconds(3)).put("fleeting", new Stock(7));
        Transaction reading = gramme.transaction();
        Transaction.Read<Stock> read = reading.get(stock, "fleeting");
        reading.commit();
        Transaction replacing =
                gramme.transaction().replace(read, plusOne(read.value().orElseThrow()));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> stock.get("fleeting").isEmpty());

        assertThatThrownBy(replacing::commit)
                .isInstanceOf(ConditionFailedException.class)
                .hasMessage("a value to be replaced has expired since it was read");
    }

    @Test
    void a_transaction_replaces_only_what_differs() {
        store("strong", "t", "{'left':4,'buyers':['ann']}");
        Transaction reading = gramme.transaction();
        Transaction.Read<Stock> read = reading.get(gramme.bucket("strong", Stock.class), "t");
        reading.commit();

        gramme.transaction().replace(read, plusOne(read.value().orElseThrow())).commit();

        assertThat(stored("strong", "t")).isEqualTo("{'left':5,'buyers':['ann']}");
    }

    @Test
    void a_transaction_tells_apart_elements_that_differ_only_in_unknown_fields() {
        store("strong", "twins", "[{'sku':'a','note':'A'},{'sku':'a','note':'B'}]");
        Bucket<List<Line>> lines = gramme.bucket("strong", new TypeReference<List<Line>>() {});
        Transaction reading = gramme.transaction();
        Transaction.Read<List<Line>> read = reading.get(lines, "twins");
        reading.commit();
        List<Line> withoutFirst = read.value().orElseThrow().subList(1, 2);

        gramme.transaction().replace(read, withoutFirst).commit();

        assertThat(stored("strong", "twins")).isEqualTo("[{'sku':'a','note':'B'}]");
    }

    @Test
    void merged_siblings_keep_the_unknown_fields_of_all() {
        Bucket<String> raw = gramme.bucket("plain", String.class);
        raw.putBlind("two", "{\"left\":4,\"buyers\":[\"ann\"],\"a\":1.10}");
        raw.putBlind("two", "{\"left\":3,\"buyers\":[\"bob\"],\"b\":2}");

        gramme.bucket("plain", Stock.class)
                .mergingWith((a, b) -> a.left < b.left ? a : b)
                .update("two", null, UpdateTest::plusOne);

        assertThat(stored("plain", "two")).contains("'left':4", "'ann'", "'bob'", "'a':1.10", "'b':2");
    }

    @Test
    void a_map_that_is_changed_in_place_keeps_its_digits() {
        assertThat(updated("{'sum':1.123456789012345678,'big':12345678.90,'gone':1}", MAP, map -> {
                    map.put("new", map.remove("gone"));
                    return map;
                }))
                .isEqualTo("{'sum':1.123456789012345678,'big':12345678.90,'new':1}");
    }

    @Test
    void unknown_fields_follow_their_elements() {
        String a = "{'sku':'a','count':1,'note':'A'}";
        String b = "{'sku':'b','count':1,'note':'B'}";
        String both = "[" + a + ',' + b + ']';
        TypeReference<List<Line>> lines = new TypeReference<>() {};

        assertThat(updated(both, lines, old -> List.of(old.get(1), new Line("c", 1))))
                .isEqualTo("[" + b + ",{'sku':'c','count':1}]");
        assertThat(updated(both, lines, old -> List.of(new Line("b", 2), new Line("a", 2))))
                .isEqualTo(("[" + b + ',' + a + ']').replace('1', '2'));
        assertThat(updated(both.replace("'b'", "'a'"), lines, old -> old.subList(1, 2)))
                .contains("'B'")
                .doesNotContain("'A'");
        assertThat(updated(
                        "{'x':" + a + '}', new TypeReference<Map<String, Line>>() {}, old -> Map.of("y", old.get("x"))))
                .isEqualTo("{'y':" + a + '}');
    }

    @Test
    void a_class_that_sorts_its_list_does_not_mix_up_the_elements() {
        record Sorted(List<Line> lines) {
            Sorted {
                lines = lines.stream().sorted(Comparator.comparing(Line::sku)).toList();
            }
        }
        assertThat(updated(
                        "{'lines':[{'sku':'b','note':'B'},{'sku':'a','note':'A'}]}",
                        new TypeReference<Sorted>() {},
                        old -> new Sorted(old.lines.subList(0, 1))))
                .isEqualTo("{'lines':[{'sku':'a','note':'A'}]}");
    }

    @Test
    void the_elements_of_a_set_are_recognised_although_their_class_writes_them_differently() {
        record Visit(LocalDate day, String by) {}
        String kept = "{'day':[2026,2,2],'note':'A'},{'day':[2026,2,2],'by':'ann'}";

        assertThat(updated("[" + kept + ",{'day':[2026,2,3],'note':'B'}]", new TypeReference<Set<Visit>>() {}, old -> {
                    old.remove(new Visit(LocalDate.of(2026, 2, 3), null));
                    return old;
                }))
                .isEqualTo("[" + kept + ']');
    }

    @Test
    void no_stale_form_of_a_changed_field_stays() {
        record Renamed(
                @JsonAlias("qty") int left,
                @JsonInclude(JsonInclude.Include.NON_NULL) String note) {}
        TypeReference<Renamed> renamed = new TypeReference<>() {};

        assertThat(updated("{'qty':0,'note':'x'}", renamed, old -> new Renamed(1, null)))
                .isEqualTo("{'left':1}");
        assertThat(updated("{'qty':4}", renamed, old -> new Renamed(4, "x"))).isEqualTo("{'qty':4,'note':'x'}");
        assertThat(updated(
                        "{'type':'card','number':'1','cvv':'2'}", new TypeReference<Payment>() {}, old -> new Cash(5)))
                .isEqualTo("{'type':'cash','sum':5}");
        assertThat(updated("{'01':1,'02':2}", new TypeReference<Map<Integer, Integer>>() {}, old -> Map.of(2, 2)))
                .isEqualTo("{'2':2}");
    }

    @Test
    void a_default_is_stored_only_if_it_would_otherwise_change() {
        record Priced(int price, Integer firstPrice, int sold, LocalDate due) {
            Priced {
                firstPrice = firstPrice == null ? price : firstPrice;
            }
        }
        assertThat(updated(
                        "{'price':4,'due':[2026,2,2]}",
                        new TypeReference<Priced>() {},
                        old -> new Priced(5, old.firstPrice, old.sold, old.due)))
                .isEqualTo("{'price':5,'due':[2026,2,2],'firstPrice':4}");
    }

    @Test
    void bytes_that_are_no_text_are_not_written_back_as_text() {
        gramme.bucket("plain", byte[].class).put("latin", new byte[] {'c', -23});

        assertThatThrownBy(() -> gramme.bucket("plain", String.class).update("latin", "", text -> text + '!'))
                .hasMessageContaining("plain/latin is not UTF-8");
    }

    @Test
    @Tag("slow")
    void an_update_of_one_field_of_a_random_document_leaves_every_other_character() {
        for (int seed = 0; seed < Integer.getInteger("update.seeds", 150); seed++) {
            String json = new RandomOrder(seed).json();
            String expected = json.replace(Integer.toString(RandomOrder.MARK), "-1");

            assertThat(updated(json, new TypeReference<Order>() {}, UpdateTest::withoutMark))
                    .as("records, seed %d", seed)
                    .isEqualTo(expected);
            assertThat(updated(json, new TypeReference<Object>() {}, UpdateTest::copyWithoutMark))
                    .as("maps, seed %d", seed)
                    .isEqualTo(expected);
        }
    }

    private static int unmarked(int number) {
        return number == RandomOrder.MARK ? -1 : number;
    }

    /** Copies every part, so that the client can't recognise any by its identity. */
    private static Order withoutMark(Order order) {
        UnaryOperator<Line> copy = line -> new Line(line.sku, unmarked(line.count));
        return new Order(
                unmarked(order.total),
                order.lines.stream().map(copy).toList(),
                order.extras.stream().map(copy).collect(Collectors.toSet()),
                order.byName.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, each -> copy.apply(each.getValue()))));
    }

    private static Object copyWithoutMark(Object value) {
        return switch (value) {
            case Integer number -> unmarked(number);
            case List<?> list -> list.stream().map(UpdateTest::copyWithoutMark).toList();
            case Map<?, ?> map -> {
                Map<Object, Object> copy = new HashMap<>(map);
                copy.replaceAll((name, field) -> copyWithoutMark(field));
                yield copy;
            }
            case null, default -> value;
        };
    }
}
