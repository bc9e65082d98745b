package dev.gramme.runtime.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.api.cluster.Upkeep;
import dev.gramme.model.ring.NodeId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LocalUpkeepTest {
    @Test
    void the_youngest_backup_and_the_first_expiry_count() {
        SortedMap<NodeId, Optional<Upkeep>> answers = new TreeMap<>(Map.of(new NodeId("n3"), Optional.empty()));
        Map.of(new NodeId("n1"), 900, new NodeId("n2"), 60)
                .forEach((node, seconds) -> answers.put(
                        node,
                        Optional.of(LocalUpkeep.of(
                                node, new LastBackup(seconds, 300), Map.of("--tls", Instant.ofEpochSecond(seconds))))));

        Upkeep all = LocalUpkeep.merge(answers);

        assertThat(all.lastBackup()).isEqualTo(new LastBackup(60, 300));
        assertThat(all.certificates()).extracting(Upkeep.Expiry::node).containsExactly("n2", "n1");
        assertThat(all.silentNodes()).containsExactly("n3");
    }
}
