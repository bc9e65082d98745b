package dev.gramme.protocol.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DepartingSourcesTest implements OwnedStates {
    private final List<Key> keys =
            IntStream.range(0, 12).mapToObj(i -> Key.of("b", "k" + i)).sorted().toList();
    private final SortedMap<Key, VersionSet> own = new TreeMap<>();
    private final SortedMap<Key, VersionSet> source = new TreeMap<>();
    private int ownPageKeys;

    private static VersionSet state(int counter) {
        return VersionSet.EMPTY.put(
                CausalContext.EMPTY, new Version(new Dot(7, counter), 1, Content.value(Bytes.EMPTY, "")));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 3", "3, 1", "2, 20", "20, 2"})
    void each_difference_is_reported_and_each_offer_passed_on_once_however_the_pages_end(int here, int there) {
        ownPageKeys = here;
        keys.forEach(key -> own.put(key, state(1)));
        source.putAll(own);
        List.of(0, 3, 4, 11).forEach(missed -> source.remove(keys.get(missed)));
        own.put(keys.get(6), state(2));
        own.remove(keys.get(8));
        List<Key> reported = new ArrayList<>();
        List<Key> offered = new ArrayList<>();
        DepartingSources departing = new DepartingSources(
                this, (partition, differing, event) -> differing.forEach(each -> reported.add(each.key())));

        Key after = null;
        do {
            Page page = pageOf(source, after, null, there);
            DepartingSources.Compared compared = departing.compare(
                    0,
                    after,
                    new Message.StatesPage(
                            1, ReplicaStatus.OK, page.entries(), page.complete(), PurgeFence.NONE, PurgeFence.NONE),
                    /* event= */ null);
            compared.offers().forEach(offer -> offered.add(offer.key()));
            after = compared.end();
        } while (after != null);

        assertThat(reported).map(keys::indexOf).containsExactly(0, 3, 4, 6, 11);
        assertThat(offered).containsExactlyElementsOf(source.keySet());
    }

    private static Page pageOf(SortedMap<Key, VersionSet> states, @Nullable Key after, @Nullable Key until, int most) {
        List<Message.KeyState> all = states.keySet().stream()
                .filter(key ->
                        (after == null || key.compareTo(after) > 0) && (until == null || key.compareTo(until) < 0))
                .map(key -> new Message.KeyState(key, StateDigest.of(states.get(key)), states.get(key)))
                .toList();
        return new Page(all.subList(0, Math.min(most, all.size())), all.size() <= most);
    }

    @Override
    public Page page(int partition, @Nullable Key after, @Nullable Key until, int maxBytes) {
        return pageOf(own, after, until, ownPageKeys);
    }

    @Override
    public VersionSet ownState(int partition, Key key) {
        return own.getOrDefault(key, VersionSet.EMPTY);
    }

    @Override
    public List<WriteId> merge(int partition, List<Message.KeyState> entries, EventContext event) {
        throw new AssertionError("a comparison writes no state");
    }

    @Override
    public boolean isWritable() {
        return true;
    }
}
