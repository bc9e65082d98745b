package dev.gramme.sim.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LossesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Dot WRITE = new Dot(7, 2);
    private static final NodeId FIRST = new NodeId("n1");
    private static final Holdings HELD = new Holdings(Map.of(KEY, CausalContext.of(WRITE)));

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

    @Test
    void a_write_that_another_owner_has_kept_must_survive_until_that_disk_is_lost_too() {
        losses.inspectDisksWith(new OtherOwner(true));
        lose("n1", KEY, WRITE);
        assertThat(excuseForVersion()).isNull();

        lose("n2", KEY, WRITE);
        assertThat(excuseForVersion()).isEqualTo(Excuse.COPIES_LOST);
    }

    @Test
    void an_owner_that_has_handed_its_partition_off_keeps_no_write() {
        losses.inspectDisksWith(new OtherOwner(false));
        lose("n1", KEY, WRITE);

        assertThat(excuseForVersion()).isEqualTo(Excuse.COPIES_LOST);
    }

    @Test
    void one_disk_loses_a_write_whose_expired_hint_has_left_no_other_copy() {
        expire(KEY, CausalContext.EMPTY, 1);
        lose("n1", KEY, WRITE);

        assertThat(excuseAt(2)).isEqualTo(Excuse.COPIES_LOST);
        assertThat(losses.excuseForMissing(Holdings.withKey(KEY), 2, 1, 2, 11)).isEqualTo(Excuse.COPIES_LOST);
    }

    @Test
    void an_expired_hint_that_leaves_two_copies_excuses_only_the_loss_of_both() {
        expire(KEY, CausalContext.EMPTY, 2);
        lose("n1", KEY, WRITE);
        assertThat(excuseAt(2)).isNull();

        lose("n2", KEY, WRITE);
        assertThat(excuseAt(3)).isEqualTo(Excuse.COPIES_LOST);
    }

    @Test
    void a_hint_excuses_nothing_if_it_has_another_key_or_a_known_write_or_expires_after_the_loss() {
        expire(Key.of("b", "other"), CausalContext.EMPTY, 1);
        expire(KEY, CausalContext.of(WRITE), 1);
        lose("n1", KEY, WRITE);
        expire(KEY, CausalContext.EMPTY, 1);

        assertThat(excuseAt(2)).isNull();
    }

    @Test
    void an_expired_hint_excuses_nothing_once_its_owner_has_caught_up() {
        losses.inspectDisksWith(new OtherOwner(true));
        expire(KEY, CausalContext.EMPTY, 1);
        lose("n1", KEY, WRITE);

        assertThat(excuseAt(2)).isNull();
    }

    @Test
    void a_grown_ring_may_miss_what_its_founder_lost_only_after_an_abandoned_change_and_until_it_converges() {
        losses.inspectDisksWith(new OtherOwner(true, 12));
        lose("n1", KEY, WRITE);
        losses.recordAbandonedGrowth(0);
        assertThat(excuseForReadAt(WRITE, 13)).isNull();

        losses.recordAbandonedGrowth(11);
        losses.recordConvergence(15);
        assertThat(excuseForReadAt(WRITE, 13)).isEqualTo(Excuse.COPIES_LOST);
        assertThat(excuseForReadAt(new Dot(8, 1), 13)).isNull();
        assertThat(excuseForReadAt(WRITE, 15)).isNull();
        assertThat(excuseAt(2)).isNull();
    }

    @Test
    void a_write_is_lost_with_its_sole_owner_if_the_growth_was_abandoned_before() {
        losses.inspectDisksWith(new OtherOwner(false, 12));
        lose("n1", KEY, WRITE);
        losses.recordAbandonedGrowth(11);
        assertThat(excuseAt(2)).isNull();

        losses.recordAbandonedGrowth(5);
        assertThat(excuseAt(2)).isEqualTo(Excuse.COPIES_LOST);
    }

    @Test
    void copies_that_a_missed_purge_discards_are_excused_only_if_the_sole_owner_had_lost_that_write() {
        losses.inspectDisksWith(new OtherOwner(false, 12));
        losses.recordDiscardedOutsideRing(HELD, 5);
        lose("n1", KEY, WRITE);
        losses.recordDiscardedOutsideRing(new Holdings(Map.of()), 11);
        assertThat(excuseAt(2)).isNull();

        losses.recordDiscardedOutsideRing(HELD, 14);
        assertThat(excuseAt(2)).isEqualTo(Excuse.COPIES_LOST);
        assertThat(excuseForReadAt(WRITE, 13)).isNull();
        assertThat(excuseForReadAt(WRITE, 15)).isEqualTo(Excuse.COPIES_LOST);
        assertThat(losses.excuseForLosing(Holdings.withVersion(KEY, WRITE), 2, 11, 12))
                .isNull();
    }

    @Test
    void a_rollback_loses_votes_only_for_its_keys_and_once_the_disk_is_trusted() {
        losses.rollbacks().add(FIRST, HELD, 1, 10);
        assertThat(losses.excuseForStrongKey(KEY)).isNull();

        losses.rollbacks().trusted(FIRST, 11);
        assertThat(losses.excuseForStrongKey(KEY)).isEqualTo(Excuse.COPIES_LOST);
        assertThat(losses.excuseForStrongKey(Key.of("b", "other"))).isNull();
    }

    @Test
    void a_restore_of_all_disks_counts_only_for_the_keys_that_it_has_changed() {
        Key other = Key.of("b", "other");
        Rollbacks rollbacks = losses.rollbacks();
        rollbacks.add(FIRST, new Holdings(Map.of(other, CausalContext.of(WRITE))), 1, 5);
        rollbacks.add(FIRST, HELD, 1, 10);
        rollbacks.allDisksRestored(10);
        rollbacks.noticed(FIRST, 1, /* isRingChanging= */ false, 11);

        assertThat(rollbacks.isOfAllDisks(Holdings.withKey(KEY))).isTrue();
        assertThat(rollbacks.isOfAllDisks(Holdings.withKey(other))).isFalse();
    }

    @Test
    void a_key_is_sound_from_when_its_owners_agree_until_it_loses_votes_again() {
        losses.inspectDisksWith(new OtherOwner(true));
        losses.recordLostVotes(HELD, 10);
        assertThat(losses.soundSinceNanos(KEY)).isEqualTo(Losses.NEVER);

        losses.inspectVotes(KEY, 11);
        losses.inspectVotes(KEY, 12);
        assertThat(losses.soundSinceNanos(KEY)).isEqualTo(11);

        losses.recordLostVotes(HELD, 13);
        assertThat(losses.soundSinceNanos(KEY)).isEqualTo(Losses.NEVER);
    }

    @Test
    void a_removal_also_loses_the_copies_that_the_member_has_taken_since_it_went_down() {
        restartBeforeRemoval();
        assertThat(excuseForMissing(WRITE, 1, 3)).isNull();

        losses.removals().tookEffect(FIRST, /* trustsOldRing= */ false, 10);
        assertThat(excuseForMissing(WRITE, 1, 3)).isEqualTo(Excuse.COPIES_LOST);
        assertThat(excuseForMissing(WRITE, 2, 3)).isNull();
        assertThat(excuseForMissing(new Dot(8, 1), 1, 3)).isNull();
        assertThat(losses.removals().hide(FIRST, false, 11, 12)).isFalse();
    }

    @Test
    void a_member_that_is_removed_while_it_runs_is_excused_only_until_it_restarts() {
        restartBeforeRemoval();
        Removals removals = losses.removals();
        removals.tookEffect(FIRST, /* trustsOldRing= */ true, 10);
        removals.acknowledged(FIRST, false, 11, 12);
        removals.started(FIRST, 13);
        removals.acknowledged(FIRST, false, 14, 15);

        assertThat(excuseForMissing(WRITE, 1, 11)).isEqualTo(Excuse.COPIES_LOST);
        assertThat(excuseForMissing(WRITE, 1, 14)).isNull();
        assertThat(removals.hide(FIRST, false, 11, 12)).isTrue();
        assertThat(removals.hide(FIRST, false, 9, 12)).isFalse();
        assertThat(removals.hide(FIRST, false, 11, 14)).isFalse();
    }

    @Test
    void a_removed_site_that_restarts_is_excused_only_in_local_quorums_and_until_it_hears_of_the_removal() {
        losses.inspectDisksWith(new OtherOwner(true));
        losses.record(FIRST, Losses.Kind.REMOVED, 1);
        Removals removals = losses.removals();
        removals.tookEffect(FIRST, /* trustsOldRing= */ false, 5);
        removals.tookMostOfSite(FIRST, 5);
        removals.started(FIRST, 6);
        removals.acknowledged(FIRST, /* isLocal= */ false, 7, 8);
        assertThat(excuseForMissing(WRITE, 1, 7)).isNull();

        removals.acknowledged(FIRST, /* isLocal= */ true, 11, 12);
        removals.stoppedServing(FIRST, 13);
        removals.acknowledged(FIRST, /* isLocal= */ true, 14, 15);

        assertThat(excuseForMissing(WRITE, 1, 11)).isEqualTo(Excuse.COPIES_LOST);
        assertThat(excuseForMissing(WRITE, 2, 11)).isNull();
        assertThat(excuseForMissing(new Dot(8, 1), 1, 11)).isNull();
        assertThat(excuseForMissing(WRITE, 1, 14)).isNull();
        assertThat(removals.hide(FIRST, /* isLocalRead= */ true, 9, 12)).isTrue();
        assertThat(removals.hide(FIRST, /* isLocalRead= */ false, 9, 12)).isFalse();
        assertThat(removals.hide(FIRST, /* isLocalRead= */ true, 4, 12)).isFalse();
        assertThat(removals.hide(FIRST, /* isLocalRead= */ true, 9, 14)).isFalse();
    }

    private void restartBeforeRemoval() {
        losses.inspectDisksWith(new OtherOwner(true));
        losses.record(FIRST, Losses.Kind.REMOVED, 1);
        losses.removals().started(FIRST, 2);
    }

    private @Nullable Excuse excuseForMissing(Dot dot, int w, long invokedNanos) {
        return losses.excuseForMissing(Holdings.withVersion(KEY, dot), w, invokedNanos, invokedNanos + 1, 20);
    }

    /** @param soleUntilNanos until when each key had a single owner */
    private record OtherOwner(boolean staysOwner, long soleUntilNanos) implements Losses.Disks {
        OtherOwner(boolean staysOwner) {
            this(staysOwner, -1);
        }

        @Override
        public Holdings heldBy(NodeId node) {
            return HELD;
        }

        @Override
        public SortedMap<NodeId, Holdings> ofOwners() {
            return new TreeMap<>(Map.of(FIRST, HELD, new NodeId("n2"), HELD));
        }

        @Override
        public boolean hasOwnedSince(NodeId node, Key key, long nanos) {
            return staysOwner;
        }

        @Override
        public boolean hadSoleOwnersSince(long nanos) {
            return nanos <= soleUntilNanos;
        }

        @Override
        public boolean agreeOn(Key key) {
            return true;
        }
    }

    private @Nullable Excuse excuseForReadAt(Dot dot, long nanos) {
        return losses.excuseForMissing(Holdings.withVersion(KEY, dot), 2, 1, 2, nanos, nanos);
    }

    private @Nullable Excuse excuseForVersion() {
        return losses.excuseForLosing(KEY, WRITE, FIRST, 1, 1, 2);
    }

    private void expire(Key key, CausalContext known, int copies) {
        losses.recordExpiredHint(new ExpiredHint(key, CausalContext.of(WRITE), known, copies));
    }

    private void lose(String node, Key key, Dot held) {
        losses.record(new NodeId(node), Losses.Kind.SILENT, 10, new Holdings(Map.of(key, CausalContext.of(held))));
    }

    private @Nullable Excuse excuseAt(int w) {
        return losses.excuseForLosing(Holdings.withVersion(KEY, WRITE), w, 1, 2);
    }
}
