package dev.gramme.sim.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LossesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Dot WRITE = new Dot(7, 2);

    private final Losses losses = new Losses(3, 0);

    @Test
    void lost_disks_without_the_write_excuse_nothing() {
        lose("n1", Key.of("b", "other"), WRITE);
        lose("n2", KEY, new Dot(7, 1));

        assertThat(excuseAt(1)).isNull();
    }

    @Test
    void a_write_is_excused_once_w_of_its_holders_are_lost() {
        lose("n1", KEY, WRITE);
        assertThat(excuseAt(2)).isNull();

        lose("n2", KEY, WRITE);
        assertThat(excuseAt(2)).isEqualTo(Excuse.COPIES_LOST);
    }

    private void lose(String node, Key key, Dot held) {
        losses.record(new NodeId(node), Losses.Kind.SILENT, 10, new Holdings(Map.of(key, CausalContext.of(held))));
    }

    private @Nullable Excuse excuseAt(int w) {
        return losses.excuseForLosing(Holdings.withVersion(KEY, WRITE), w, 1, 2);
    }
}
