package dev.gramme.protocol.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private final List<Retention.Backup> all = new ArrayList<>();

    /** The letters say that a backup is complete, of all members, a snapshot, empty, or of one node. */
    private List<String> expired(Set<String> beingRead, long cutoff, String... kinds) {
        for (String kind : kinds) {
            all.add(new Retention.Backup(
                    "b" + all.size(),
                    Instant.ofEpochSecond(all.size()),
                    kind.contains("n") ? "node n1" : "cluster",
                    kind.contains("c"),
                    kind.contains("a"),
                    kind.contains("s"),
                    kind.contains("e")));
        }
        return Retention.expired(all, Instant.ofEpochSecond(cutoff), beingRead);
    }

    @Test
    void recent_backups_and_those_that_are_being_read_stay() {
        assertThat(expired(Set.of("b1"), 3, "ca", "ca", "ca", "ca", "ca")).containsExactly("b0", "b2");
    }

    @Test
    void the_last_good_backup_of_each_kind_stays_however_old_it_is() {
        assertThat(expired(Set.of(), 99, "cas", "cas", "ca", "ca", "c", "c", "cn", "a"))
                .containsExactly("b0", "b2", "b4");
    }

    @Test
    void an_empty_backup_replaces_only_empty_ones() {
        assertThat(expired(Set.of(), 99, "cae", "ca", "cae", "cae")).containsExactly("b0", "b2");
    }

    @Test
    void a_good_backup_replaces_all_worse_ones() {
        assertThat(expired(Set.of(), 99, "a", "cn", "c", "ca", "cas")).containsExactly("b0", "b1", "b2", "b3");
    }
}
