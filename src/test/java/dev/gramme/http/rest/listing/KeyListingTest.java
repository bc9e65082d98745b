package dev.gramme.http.rest.listing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.ObservedCoordinator;
import dev.gramme.http.listing.Readings;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.rest.FixedBuckets;
import dev.gramme.http.rest.kv.MiniClusterCoordinator;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.paging.CursorSigner;
import dev.gramme.protocol.paging.KeyListing;
import dev.gramme.protocol.paging.ListPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyListingTest {
    private static final int KEYS = 50;
    private static final int PARTITIONS = 8;

    private static final Cursors UNSIGNED = new Cursors(new CursorSigner(Bytes.utf8("key")), false, true);

    private final ObservedCoordinator node = new ObservedCoordinator(new MiniClusterCoordinator(new MiniCluster(1, 1)));

    @BeforeEach
    void fill() {
        for (int i = 0; i < KEYS; i++) {
            put(Key.of("b", "key-" + i), Content.value(Bytes.utf8("v"), "text/plain"));
        }
        put(new Key("b", Bytes.of(new byte[] {-1, 0})), Content.value(Bytes.utf8("v"), "text/plain"));
        put(Key.of("b", "gone"), Content.delete());
        put(Key.of("c", "other"), Content.value(Bytes.utf8("v"), "text/plain"));
    }

    private void put(Key key, Content content) {
        Content named = content.withIdempotencyKey(Bytes.utf8(key.toString()));
        node.put(new PutCommand(key, CausalContext.EMPTY, 0, named, RequestOptions.DEFAULT))
                .await()
                .indefinitely();
    }

    private static ListQuery query(String query) {
        return ListQuery.parse(query, "b", null, new FixedBuckets(3, PARTITIONS), 1_024, UNSIGNED);
    }

    /** Reads all pages, as a client that follows the links. */
    private List<String> list(ListPosition first) {
        List<String> keys = new ArrayList<>();
        ListPosition position = first;
        while (!position.isAtEnd()) {
            KeyListing page = new Readings(node)
                    .run(new KeyListing(node::nanoTime, position, Reservation.UNCOUNTED).read())
                    .await()
                    .indefinitely();
            assertTrue(page.entries().size() <= position.limit());
            assertTrue(page.entries().stream()
                            .filter(entry -> entry.name().toString().startsWith("large"))
                            .count()
                    <= 1);
            page.entries().forEach(entry -> keys.add(entry.name().toString()));
            position = ListPosition.decode(page.position().encode(), "b", PARTITIONS);
        }
        assertEquals(keys.size(), new TreeSet<>(keys).size(), () -> "some keys are listed twice: " + keys);
        return keys;
    }

    @ParameterizedTest
    @CsvSource({
        "limit=1, 51",
        "limit=7, 51",
        "limit=1000, 51",
        "values=true&limit=7, 51",
        "prefix=key-1&limit=2, 11",
        "prefix=%FF, 1",
        "prefix=%ff%00, 1",
        "prefix=key+1, 0",
        "from=key-8&limit=1, 3",
        "from=key-8&prefix=key, 2",
        "from=key-80&prefix=key, 1",
        "from=z, 1"
    })
    void each_wanted_key_is_listed_once(String query, int expected) {
        assertEquals(expected, list(query(query).position()).size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 8})
    void parts_cover_the_bucket_once(int parts) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < parts; i++) {
            keys.addAll(list(query("limit=5").position().part(i, parts)));
        }
        assertEquals(KEYS + 1, keys.size());
        assertEquals(KEYS + 1, new TreeSet<>(keys).size());
    }

    @Test
    void pages_that_are_cut_among_large_values_skip_none() {
        Content large = Content.value(Bytes.of(new byte[3 << 20]), "text/plain");
        for (int i = 0; i < 20; i++) {
            put(Key.of("b", "large-" + i), large);
        }

        assertEquals(KEYS + 21, list(query("values=true").position()).size());
    }

    @Test
    void a_cursor_is_valid_whole_and_for_its_bucket_only() {
        String cursor = query("prefix=key&limit=3").position().encode();
        assertEquals(cursor, query("cursor=" + cursor).position().encode());
        for (int length = 0; length < cursor.length(); length++) {
            String cut = cursor.substring(0, length);
            assertThrows(ProblemException.class, () -> query("cursor=" + cut), cut);
        }
        assertThrows(ProblemException.class, () -> query("cursor=" + cursor + "&parts=3"));
        assertThrows(ProblemException.class, () -> query("cursor=" + cursor + "AAAA"));
        assertThrows(
                ProblemException.class,
                () -> ListQuery.parse("cursor=" + cursor, "c", null, new FixedBuckets(3, PARTITIONS), 1_024, UNSIGNED));
    }

    @Test
    void a_listing_that_can_not_begin_says_why() {
        node.nextListEndsAs(new ListOutcome.Failed(Failure.OVERLOADED, "the index is still being built"));
        KeyListing listing = new KeyListing(node::nanoTime, query("").position(), Reservation.UNCOUNTED);
        ProblemException failure = assertThrows(
                ProblemException.class,
                () -> new Readings(node).run(listing.read()).await().indefinitely());
        assertEquals(503, failure.problem().kind().status());
    }

    @ParameterizedTest
    @ValueSource(ints = {70, 110, 120, 130, 250})
    void paging_reads_few_keys_in_vain_if_a_partition_holds_about_a_page(int limit) {
        for (int i = 0; i < 950; i++) {
            put(Key.of("b", "more-" + i), Content.value(Bytes.utf8("v"), "text/plain"));
        }

        int listed = list(query("limit=" + limit).position()).size();

        assertTrue(node.listedKeys() <= 1.2 * listed, node.listedKeys() + " were read for " + listed);
    }
}
