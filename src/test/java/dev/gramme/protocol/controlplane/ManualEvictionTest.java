package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.backup.sources.BackupSources;
import dev.gramme.protocol.backup.sources.MemberReport;
import dev.gramme.protocol.catalogue.AbsentMembers;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.transition.EvictionStatus.Stage;
import dev.gramme.protocol.controlplane.transition.RingAdoption;
import dev.gramme.protocol.controlplane.transition.RingBootstrap;
import dev.gramme.protocol.controlplane.transition.RingTransition;
import dev.gramme.protocol.controlplane.transition.StagedChanges;
import dev.gramme.protocol.controlplane.transition.TransitionRules;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.StagedChange.Kind;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ManualEvictionTest extends EvictionFixture {
    ManualEvictionTest() {
        start("aaaaa", /* periodSeconds= */ 0);
        kill(5);
    }

    private void evict() {
        assertThat(stage(Kind.EVICT, 5)).isEmpty();
        assertThat(commit().warnings())
                .anyMatch(line -> line.contains("n5 is evicted"))
                .noneMatch(line -> line.contains("lost"));
    }

    @Test
    void an_eviction_frees_a_waiting_change_and_later_rings_remember_it_until_the_member_is_back() {
        stage(Kind.WEIGHT, 1);
        commit();
        assertThat(topology().settled().version()).isOne();
        evict();
        stage(Kind.WEIGHT, 2);
        commit();
        assertThat(topology().settled().version()).isEqualTo(3);
        assertWaits(Stage.AWAY, "n5 is down");

        cluster.restart(5);
        run(8);
        assertThat(cluster.at(5).effects)
                .as("it hands off all its partitions")
                .anyMatch(effect ->
                        effect instanceof ControlEffect.PersistTopology write && write.incompleteBefore() > 0);
        assertThat(topology().settled().members().values())
                .extracting(RingMember::weight)
                .containsExactly(200, 200, 100, 100, 100);
        assertRingFilesHaveFormat(4);
    }

    @Test
    void a_forced_removal_ends_the_eviction_even_after_all_members_have_restarted() {
        evict();
        IntStream.rangeClosed(1, 4).forEach(cluster::restart);
        run(3);
        assertThat(cluster.at(2).snapshot("n5").zone()).isEqualTo("a");

        stage(Kind.REMOVE, 5);
        assertThat(commit().moves()).isZero();
        assertThat(topology().evicted()).isNull();
        assertRingFilesHaveFormat(4);
    }

    @Test
    void the_evicted_member_still_hands_off_its_writes_after_another_one_was_removed_by_force() {
        evict();
        kill(4);
        stage(Kind.REMOVE, 4);
        commit();
        assertThat(topology().settled().members()).doesNotContainKey(node(4));

        cluster.restart(5);
        run(8);

        assertThat(cluster.at(5).effects)
                .as("it hands off all its partitions")
                .anyMatch(effect ->
                        effect instanceof ControlEffect.PersistTopology write && write.incompleteBefore() > 0);
        assertThat(topology().settled().members()).containsKey(node(5));
    }

    @Test
    void the_members_stay_witnesses_of_its_disk() {
        evict();
        cluster.restart(4);
        run(3);
        assertThat(cluster.epochsOnDisk.get(node(1)).ofMembers()).containsKey(node(5));
    }

    @Test
    void a_member_that_has_missed_the_end_of_its_join_hands_off_too() {
        Ring first = topology().settled();
        NodeId joining = node(6);
        Ring joined = Claim.change(
                first,
                Stream.concat(first.members().values().stream(), Stream.of(new RingMember(joining, "a", 100)))
                        .toList());
        Ring evicted = Claim.change(joined, first.members().values()).withEviction(Eviction.of(joining, joined));
        RingTransition transition = new RingTransition(joining, 1, first, TransitionRules.UNANIMITY);
        transition.offer(new Proposal(1, node(1), first.version(), joined, new TreeSet<>()), new TreeMap<>());
        RingAdoption adoption = new RingAdoption(
                joining, transition, new RingBootstrap(joining, null, new StagedChanges(1, List.of())), 0);

        assertThat(adoption.judge(new RingSnapshot(evicted, null, List.of()), 0, node(1), new TreeMap<>()))
                .isEqualTo(new RingAdoption.Decision.AdoptLater(/* isLeftOut= */ true));
    }

    @Test
    void a_replacement_ends_the_eviction() {
        evict();
        cluster.startToJoin(6, StoredAccessKeys.NONE.table());
        run(3);
        ask(new ClusterCommand.Stage(Kind.REPLACE, node(5), 0, node(6)));
        commit();
        assertThat(topology().membersAndEvicted()).contains(node(6)).doesNotContain(node(5));
    }

    /** Otherwise purges would resume, and the evicted member would quarantine the writes that only it holds. */
    @Test
    void the_replacement_of_another_member_does_not_end_the_eviction() {
        evict();
        kill(4);
        cluster.startToJoin(6, StoredAccessKeys.NONE.table());
        run(3);
        ask(new ClusterCommand.Stage(Kind.REPLACE, node(4), 0, node(6)));
        commit();

        assertThat(topology().settled().members()).containsKey(node(6));
        assertThat(topology().settled().evicted()).isEqualTo(node(5));
    }

    @Test
    void a_staged_eviction_leaves_no_trace_in_the_format_once_it_is_cancelled() {
        stage(Kind.EVICT, 5);
        run(1);
        assertRingFilesHaveFormat(5);
        ask(new ClusterCommand.Cancel());
        run(1);
        assertRingFilesHaveFormat(4);
    }

    @Test
    void only_one_member_is_evicted_and_only_while_it_is_down() {
        assertThat(stage(Kind.EVICT, 4)).contains("n4 is alive");
        evict();
        kill(4);
        assertThat(stage(Kind.EVICT, 4)).contains("n5 is evicted already");
    }

    @Test
    void no_partition_loses_a_second_owner_in_the_same_plan() {
        kill(4);
        stage(Kind.EVICT, 5);
        assertThat(stage(Kind.EVICT, 4)).contains("only one member");
        stage(Kind.REMOVE, 4);
        assertThat(commit().excluded()).containsExactly(node(4));
    }

    @Test
    void the_plan_and_every_members_status_name_a_rebuild_that_the_copying_waits_for() {
        transfers = false;
        storage.put(node(3), REBUILDING);
        stage(Kind.EVICT, 5);
        run(1);
        cluster.at(2).handle(new ControlEvent.Administer(1, new ClusterCommand.Survey()));
        run(1);
        String cause = "n3 is rebuilding partitions of which n5 may hold the last copy";
        assertThat(commit().warnings()).anyMatch(line -> line.contains(cause));
        run(LONG_SECONDS);
        assertWaits(Stage.COPYING, cause);
        assertThat(RebuildStatus.of(node(3), cluster.at(3).plane.view(), partition -> true)
                        .missingSources())
                .containsExactly(node(5));
    }

    @Test
    void three_replicas_remain() {
        ask(ClusterCommand.Stage.replicas(2));
        assertThat(stage(Kind.EVICT, 5)).contains("at least 3 copies");
        ask(ClusterCommand.Stage.replicas(5));
        assertThat(stage(Kind.EVICT, 5)).contains("4 members would be left");
        ask(new ClusterCommand.Cancel());
        evict();
        assertThat(ask(ClusterCommand.Stage.replicas(2)).refusal()).contains("N must stay at least 3");
    }

    @Test
    void backups_and_new_strong_buckets_count_the_evicted_member_as_absent() {
        evict();
        ClusterView view = cluster.at(2).plane.view();
        MemberReport report = new MemberReport(node(2), "test", view.ring(), null, Set.of());
        assertThat(BackupSources.ofCluster(report, List.of(report)).absent()).contains(node(5));

        BucketProperties plain = BucketProperties.builder("b").build();
        assertThat(new AbsentMembers(List.of(), view).rejectionOfStrong(plain)).isEmpty();
        assertThat(new AbsentMembers(List.of(node(4)), view).rejectionOfStrong(plain))
                .isPresent();
    }
}
