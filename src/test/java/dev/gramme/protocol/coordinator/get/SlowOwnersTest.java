package dev.gramme.protocol.coordinator.get;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All owners of a key are silent for longer than a get waits before it asks fallbacks. */
class SlowOwnersTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster six = new MiniCluster(6, 3);
    private long get;

    @BeforeEach
    void askSilentOwners() {
        six.put(six.nonOwner(KEY), KEY, CausalContext.EMPTY, "v");
        six.lost = flight -> six.owners(KEY).contains(flight.from());
        get = six.send(six.nonOwner(KEY), new GetCommand(KEY, RequestOptions.DEFAULT));
        six.pass(1_000);
    }

    private List<String> values() {
        return MiniCluster.texts(((GetOutcome.Read) six.gets.get(get)).visible());
    }

    @Test
    void empty_fallbacks_do_not_hide_the_value() {
        six.lost = flight -> false;
        six.pass(500);

        assertThat(values()).containsExactly("v");
    }

    @Test
    void the_fallbacks_count_once_the_owners_are_down() {
        six.owners(KEY).forEach(six::down);

        assertThat(values()).isEmpty();
    }

    @Test
    void the_fallbacks_count_at_the_deadline() {
        six.pass(RequestOptions.DEFAULT_TIMEOUT_MILLIS);

        assertThat(values()).isEmpty();
    }
}
