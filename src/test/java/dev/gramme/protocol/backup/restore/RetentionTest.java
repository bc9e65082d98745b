package dev.gramme.protocol.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private int minimum = 1;
    private boolean acceptsLoss;
    private Duration interval = Duration.ofSeconds(1);

    /**
     * The letters say that a backup is complete, of all members, a snapshot, empty, tiny, of one node, or of another
     * cluster. With C the cluster's clock was ahead, and with L the local one.
     */
    private List<String> expired(Set<String> beingRead, long cutoff, String... kinds) {
        List<Retention.Backup> all = new ArrayList<>();
        for (String kind : kinds) {
            Instant time = Instant.EPOCH.plus(interval.multipliedBy(all.size()));
            all.add(new Retention.Backup(
                    "b" + all.size(),
                    kind.contains("o") ? "other" : "own",
                    time.plusSeconds(kind.contains("C") ? 999 : 0),
                    time.plusSeconds(kind.contains("L") ? 999 : 0),
                    kind.contains("n") ? "node n1" : "cluster",
                    kind.contains("c"),
                    kind.contains("a"),
                    kind.contains("s"),
                    new Retention.Size(100, kind.contains("e") ? 0L : kind.contains("t") ? 49L : 100L)));
        }
        return new Retention(interval.multipliedBy(kinds.length - 1 - cutoff), minimum, acceptsLoss)
                .judge(all, beingRead)
                .expired();
    }

    @Test
    void backups_from_before_a_loss_stay_unless_it_is_accepted() {
        assertThat(expired(Set.of(), 99, "cao", "cao", "ca", "ca")).containsExactly("b2");
        assertThat(expired(Set.of(), 99, "ca", "ca", "cat", "cat", "cat")).containsExactly("b3");
        acceptsLoss = true;
        assertThat(expired(Set.of(), 99, "cao", "ca", "cat")).containsExactly("b0", "b1");
    }

    @Test
    void one_wrong_clock_removes_nothing_and_two_leave_the_minimum() {
        assertThat(expired(Set.of(), 0, "ca", "ca", "caC")).isEmpty();
        assertThat(expired(Set.of(), 0, "ca", "ca", "caL")).isEmpty();
        minimum = 3;
        assertThat(expired(Set.of(), 0, "ca", "ca", "a", "ca", "caCL")).containsExactly("b0");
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
        assertThat(expired(Set.of(), 99, "cae", "ca", "cae", "cae", "cae")).containsExactly("b0", "b3");
    }

    @Test
    void a_good_backup_replaces_all_worse_ones() {
        assertThat(expired(Set.of(), 99, "a", "cn", "c", "ca", "cas")).containsExactly("b0", "b1", "b2", "b3");
    }

    @Test
    void the_last_backup_before_a_collapse_stays_when_new_keys_fill_the_cluster() {
        assertThat(expired(Set.of(), 99, "ca", "ca", "cae", "cat", "ca")).containsExactly("b0", "b3");
        assertThat(expired(Set.of(), 99, "ca", "cae", "cat", "cae", "ca")).isEmpty();
        acceptsLoss = true;
        assertThat(expired(Set.of(), 99, "ca", "cae", "ca")).containsExactly("b0", "b1");
    }

    @Test
    void a_queue_that_is_often_empty_keeps_only_its_last_collapse() {
        assertThat(expired(Set.of(), 99, "ca", "cae", "ca", "cae", "ca")).containsExactly("b0", "b1");
    }

    @Test
    void a_collapse_spares_backups_for_one_more_week_and_another_cluster_for_ever() {
        interval = Duration.ofDays(3);
        assertThat(expired(Set.of(), 2, "ca", "ca", "cae", "cae")).isEmpty();
        assertThat(expired(Set.of(), 3, "ca", "ca", "cae", "cae", "cae")).containsExactly("b0");
        assertThat(expired(Set.of(), 4, "cao", "ca", "cae", "cae", "cae", "cae"))
                .containsExactly("b1", "b3");
    }
}
