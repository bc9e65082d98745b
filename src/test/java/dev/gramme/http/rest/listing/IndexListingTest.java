package dev.gramme.http.rest.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.http.ObservedCoordinator;
import dev.gramme.http.listing.Readings;
import dev.gramme.http.rest.kv.MiniClusterCoordinator;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.index.IndexQuery;
import dev.gramme.protocol.paging.IndexListing;
import io.smallrye.mutiny.Uni;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages of a query by an index over an array. */
class IndexListingTest {
    private static final Index INDEX = new Index("tag", List.of("/tags/~*", "/at"), 7, true);
    private static final List<Object> TAGS = List.of("tea", "milk", 0.5, "0.5", ".5", "0.50");

    /** A value, or one of its siblings. */
    private record Post(String key, List<Object> tags, int at) {}

    private final MiniCluster one = new MiniCluster(1, 1);
    private final ObservedCoordinator node = new ObservedCoordinator(new MiniClusterCoordinator(one));
    private final List<Post> posts = new ArrayList<>();
    private int writes;

    private void put(Key key, String json) {
        Content content = Content.value(Bytes.utf8(json), "").withIdempotencyKey(Bytes.utf8("w" + ++writes));
        node.put(new PutCommand(key, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT))
                .await()
                .indefinitely();
    }

    private void addSibling(String key, int at, int otherTags, List<Object> tags) {
        List<Object> all =
                new ArrayList<>(IntStream.range(10, 10 + otherTags).boxed().toList());
        all.addAll(tags);
        posts.add(new Post(key, all, at));
        put(
                Key.of("posts", key),
                JsonObject.of("tags", new JsonArray(all), "at", at).encode());
    }

    private void storeEntries(String name) {
        Key key = Key.of("posts", name);
        Entries.of(key, one.held(one.ids.getFirst(), key), List.of(INDEX), one.ring.partitions())
                .keySet()
                .forEach(entry -> put(entry, ""));
    }

    private static IndexQuery query(String tag, int from, int to, boolean backwards) {
        return new IndexQuery(
                "posts", INDEX, Bytes.utf8(tag), Bytes.utf8("" + from), Bytes.utf8("" + to), null, backwards);
    }

    private List<String> list(IndexQuery query, int limit, boolean withValues) {
        List<String> keys = new ArrayList<>();
        Bytes after = null;
        do {
            IndexListing.Request asked =
                    new IndexListing.Request(query, after, limit, withValues, RequestOptions.DEFAULT);
            IndexListing listing =
                    new IndexListing(node::nanoTime, Reservation.UNCOUNTED, one.ring.partitions(), asked);
            IndexListing page = new Readings(node).run(listing.read()).await().indefinitely();
            assertThat(page.entries())
                    .hasSizeLessThanOrEqualTo(limit)
                    .allMatch(entry -> (entry.value() != null) == withValues);
            assertThat(page.entries().stream()
                            .mapToInt(entry ->
                                    withValues ? entry.value().latestValue().size() : 0)
                            .sum())
                    .isLessThan(6 << 20);
            page.entries().forEach(entry -> keys.add(entry.name().key().text()));
            after = page.position();
        } while (after != null);
        return keys;
    }

    @Test
    void a_page_fails_instead_of_omitting_a_value_whose_owners_are_cut_off() {
        addSibling("p", 1, 0, List.of("tea"));
        storeEntries("p");
        GetOutcome miss = new GetOutcome.Read(VersionSet.EMPTY, 0, null, 2, VersionSet.EMPTY, PurgeFence.NONE, false);
        Readings cutOff = new Readings(get -> Uni.createFrom().item(miss), node::list);
        IndexListing.Request asked =
                new IndexListing.Request(query("tea", 0, 5, false), null, 9, true, RequestOptions.DEFAULT);
        IndexListing listing = new IndexListing(() -> 0, Reservation.UNCOUNTED, one.ring.partitions(), asked);

        assertThatThrownBy(() -> cutOff.run(listing.read()).await().indefinitely())
                .hasMessageContaining("no owner");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void each_value_with_the_element_is_listed_once_at_its_first_place(int seed) {
        Random random = new Random(seed);
        for (int number = 0; number < 20; number++) {
            for (int siblings = 1 + random.nextInt(5) / 2; siblings > 0; siblings--) {
                int otherTags = random.nextInt(6) > 0 ? 0 : random.nextBoolean() ? 55 : 150;
                List<Object> tags = random.ints(random.nextInt(4), 0, TAGS.size())
                        .mapToObj(TAGS::get)
                        .toList();
                addSibling("p" + number, random.nextInt(6), otherTags, tags);
            }
            storeEntries("p" + number);
        }
        for (int round = 0; round < 60; round++) {
            String tag = List.of("tea", "0.5", ".5", "0.50", "12", "159").get(round % 6);
            int from = random.nextInt(3);
            int to = 4 + random.nextInt(3);
            boolean backwards = random.nextBoolean();
            Comparator<Post> order = Comparator.comparingInt(Post::at).thenComparing(Post::key);
            List<String> expected = posts.stream()
                    .filter(post -> post.at >= from && post.at < to)
                    .filter(post -> post.tags.stream().anyMatch(element -> isEqual(element, tag)))
                    .sorted(backwards ? order.reversed() : order)
                    .map(Post::key)
                    .distinct()
                    .toList();

            assertThat(list(query(tag, from, to, backwards), 1 + random.nextInt(8), random.nextBoolean()))
                    .as("round %d", round)
                    .isEqualTo(expected);
        }
    }

    private static boolean isEqual(Object element, String tag) {
        return element instanceof Number number
                ? !tag.equals("tea") && number.doubleValue() == Double.parseDouble(tag)
                : element.equals(tag);
    }

    @Test
    void a_page_that_is_cut_among_large_values_skips_none() {
        List<String> names = IntStream.range(10, 26).mapToObj(i -> "p" + i).toList();
        for (String name : names) {
            String text = "x".repeat(names.indexOf(name) < 4 ? 1 : 1_000_000);
            put(
                    Key.of("posts", name),
                    JsonObject.of("tags", JsonArray.of("tea"), "at", 1, "text", text)
                            .encode());
            storeEntries(name);
        }

        assertThat(list(query("tea", 0, 9, false), 100, true)).isEqualTo(names);
    }

    @Test
    void a_value_is_listed_once_while_the_index_has_its_old_and_its_new_entries() {
        addSibling("p", 1, 0, List.of("tea"));
        storeEntries("p");
        addSibling("p", 1, 200, List.of("tea"));
        storeEntries("p");

        assertThat(list(query("tea", 0, 9, false), 10, false)).containsExactly("p");
        assertThat(list(query("tea", 0, 9, true), 10, true)).containsExactly("p");
    }
}
