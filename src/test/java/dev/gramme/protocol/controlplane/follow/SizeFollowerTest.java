package dev.gramme.protocol.controlplane.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.PodStatus;
import dev.gramme.protocol.message.cluster.PodStatus.Stage;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import dev.gramme.runtime.settings.Settings;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One follower among peers whose answers the test chooses. */
class SizeFollowerTest implements SizeFollower.Out {
    private static final PodSet PODS = new PodSet("g");

    private final SortedMap<NodeId, MemberDescriptor> descriptors = new TreeMap<>();
    private final SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
    private final Map<NodeId, PodStatus> unusualAnswers = new TreeMap<>();
    private final Map<NodeId, Long> questions = new TreeMap<>();
    private Ring ring;
    private SizeFollower follower;
    private WantedSize size;
    private boolean isTerminating;
    private boolean isEmpty;
    private boolean hasSites;
    private int wantedReplicas;
    private Proposal proposal;
    private long nowNanos;
    private FollowDecision decision = FollowDecision.NONE;

    @Test
    void pod_zero_creates_the_ring_only_if_all_pods_answer_that_they_know_none() {
        start(0, 0);
        size = WantedSize.of(3);
        run(0, "a");
        run(1, "b");
        assertThat(after(1).ring().toString()).contains("g-2 is not running");

        run(2, "c");
        assertThat(after(1).ring()).isInstanceOf(RingStep.Create.class);
        answers(2, 3, Stage.RUNNING, true);
        assertThat(after(1).ring()).isEqualTo(RingStep.NONE);
    }

    @Test
    void a_cluster_that_matches_its_size_sends_no_polls() {
        start(0, 3);
        observe();
        assertThat(questions).isEmpty();
    }

    @Test
    void the_highest_pods_leave_once_the_size_has_been_stable_for_ten_seconds() {
        start(0, 11);
        size = WantedSize.of(9);
        assertThat(after(10).ring()).isEqualTo(RingStep.NONE);
        assertThat(changes(after(1))).containsExactly("LEAVE g-10", "LEAVE g-9");
    }

    @Test
    void a_change_waits_for_members_that_rebuild_or_disagree() {
        start(0, 4);
        size = WantedSize.of(3);
        answers(1, 3, Stage.RUNNING, false);
        assertThat(after(20).ring().toString()).contains("g-1 is rebuilding");
        answers(1, 4, Stage.RUNNING, true);
        assertThat(after(1).ring().toString()).contains("g-1 reads the size 4");
    }

    @Test
    void only_a_surplus_pod_that_is_already_leaving_need_not_read_the_size() {
        start(0, 5);
        size = WantedSize.of(4);
        answers(4, PodStatus.UNKNOWN_SIZE, Stage.WAITING, true);
        assertThat(after(20).ring().toString()).contains("g-4 reads no size");
        answers(4, PodStatus.UNKNOWN_SIZE, Stage.LEAVING, true);
        assertThat(changes(after(1))).containsExactly("LEAVE g-4");
        answers(3, PodStatus.UNKNOWN_SIZE, Stage.LEAVING, true);
        assertThat(after(1).ring().toString()).contains("g-3 reads no size");
    }

    @Test
    void the_ring_stays_if_the_size_is_unreadable_zero_or_below_n() {
        start(0, 4);
        for (WantedSize each : List.of(WantedSize.unreadable("no file"), WantedSize.of(0), WantedSize.of(2))) {
            size = each;
            assertThat(after(20).ring()).isNotInstanceOf(RingStep.Commit.class);
        }
    }

    @Test
    void an_evicted_pod_neither_blocks_a_change_nor_joins_with_it() {
        start(0, 5);
        NodeId evicted = PODS.pod(1);
        ring = Claim.change(
                        ring,
                        ring.members().values().stream()
                                .filter(member -> !member.id().equals(evicted))
                                .toList())
                .withEviction(Eviction.of(evicted, ring));
        liveness.put(evicted, Liveness.DOWN);
        size = WantedSize.of(4);

        assertThat(changes(after(20))).containsExactly("LEAVE g-4");
    }

    @Test
    void a_surplus_member_that_is_down_is_reported_and_never_removed() {
        start(0, 4);
        size = WantedSize.of(3);
        liveness.put(PODS.pod(3), Liveness.DOWN);
        assertThat(after(1_000).stalledLeaves()).containsExactly(PODS.pod(3));
        assertThat(decision.ring().toString()).contains("Scale up again");
    }

    @Test
    void zones_change_together_ten_minutes_after_the_last_move_and_a_missing_label_changes_none() {
        start(0, 4);
        run(1, "b");
        after(300);
        run(2, "c");
        run(3, "zone-");
        run(0, Settings.NO_ZONE);
        assertThat(after(600).ring()).isEqualTo(RingStep.NONE);
        assertThat(changes(after(1))).containsExactly("ZONE g-1", "ZONE g-2");
    }

    @Test
    void the_first_zones_are_followed_only_when_all_pods_have_one() {
        start(0, 4);
        ring = Claim.first(
                16,
                3,
                PODS.wanted(4).stream()
                        .map(id -> new RingMember(id, "zone-", 100))
                        .toList());
        run(3, "zone-");
        assertThat(after(700).ring()).isEqualTo(RingStep.NONE);
        run(3, "b");
        assertThat(changes(after(700))).hasSize(4);
    }

    @Test
    void a_restart_does_not_wait_for_a_rebuild_that_needs_a_long_absent_owner() {
        start(2, 3);
        liveness.put(PODS.pod(0), Liveness.DOWN);
        answers(1, 3, Stage.RUNNING, false);
        isTerminating = true;
        assertThat(after(600).mayStop()).isFalse();
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void a_leaving_member_does_not_take_a_short_silence_for_an_uninstall() {
        start(3, 4);
        size = WantedSize.of(3);
        isTerminating = true;
        after(20);
        size = WantedSize.denied("403");
        PODS.wanted(3).forEach(pod -> liveness.put(pod, Liveness.DOWN));
        assertThat(after(5).mayStop()).isFalse();
        assertThat(after(600).mayStop()).isTrue();
    }

    @Test
    void a_surplus_pod_without_data_does_not_stop_while_it_is_in_the_ring() {
        terminateFourthPod();
        isEmpty = true;
        assertThat(after(1_000).mayStop()).isFalse();
    }

    @Test
    void a_pod_that_has_left_the_ring_stops_only_when_it_has_handed_off_its_data() {
        terminateFourthPod();
        settleWithoutFourthPod(0, 1, 2, 3);
        assertThat(after(1_000).mayStop()).isFalse();
        isEmpty = true;
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void a_pod_that_has_left_the_ring_stops_only_when_all_members_have_confirmed_that() {
        terminateFourthPod();
        settleWithoutFourthPod(0, 1, 3);
        isEmpty = true;
        assertThat(Rejection.toText(after(1_000).stopObstacle())).contains("g-2 has not confirmed");
        publishSettledRing(2);
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void a_pod_that_has_left_the_ring_waits_ten_minutes_for_the_confirmation_of_a_member_that_is_down() {
        terminateFourthPod();
        settleWithoutFourthPod(0, 1, 3);
        isEmpty = true;
        liveness.put(PODS.pod(2), Liveness.DOWN);
        assertThat(after(600).mayStop()).isFalse();
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void an_empty_surplus_pod_outside_the_ring_waits_until_the_size_is_stable() {
        start(3, 3);
        run(3, "a");
        size = WantedSize.of(4);
        after(1);
        size = WantedSize.of(3);
        isTerminating = true;
        isEmpty = true;
        assertThat(after(10).mayStop()).isFalse();
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void a_surplus_pod_without_a_ring_does_not_stop_while_another_pod_knows_one() {
        start(3, 0);
        IntStream.range(0, 4).forEach(pod -> run(pod, "a"));
        size = WantedSize.of(3);
        isTerminating = true;
        isEmpty = true;
        answers(0, 3, Stage.RUNNING, true);
        assertThat(after(20).mayStop()).isFalse();
        unusualAnswers.clear();
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void no_node_is_moved_to_another_site() {
        hasSites = true;
        start(0, 3);
        run(1, "b");
        assertThat(after(700).ring()).isEqualTo(RingStep.NONE);
    }

    @Test
    void a_restart_waits_ten_minutes_for_an_owner_that_is_down() {
        start(1, 3);
        liveness.put(PODS.pod(0), Liveness.DOWN);
        isTerminating = true;
        assertThat(after(600).mayStop()).isFalse();
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void a_restart_waits_for_a_rebuild_until_the_size_is_zero() {
        start(1, 3);
        answers(0, 3, Stage.RUNNING, false);
        isTerminating = true;
        assertThat(Rejection.toText(after(1_000).stopObstacle())).contains("rebuilding");
        size = WantedSize.of(0);
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void a_higher_pod_goes_first_even_if_its_question_overtakes_its_earlier_answer() {
        start(1, 3);
        isTerminating = true;
        observe();
        PodStatus waiting = new PodStatus(3, Stage.WAITING, true, true, 0, 0);
        follower.received(PODS.pod(2), new Message.PodPoll(7, false, waiting), cluster(), nowNanos, this);
        answerAll();
        assertThat(Rejection.toText(decision.stopObstacle())).isEqualTo("g-2 restarts first");
    }

    @Test
    void a_pod_does_not_take_a_stale_or_missing_size_for_a_restart() {
        start(3, 4);
        isTerminating = true;
        answers(0, 3, Stage.RUNNING, true);
        assertThat(after(5).mayStop()).isFalse();
        unusualAnswers.clear();
        size = WantedSize.unreadable("timeout");
        assertThat(after(5).mayStop()).isFalse();
        size = WantedSize.of(4);
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void a_lost_permission_means_an_uninstall_only_if_all_pods_are_terminating() {
        start(0, 3);
        isTerminating = true;
        size = WantedSize.denied("403");
        liveness.put(PODS.pod(2), Liveness.DOWN);
        assertThat(after(1).mayStop()).isFalse();
        answers(1, PodStatus.UNKNOWN_SIZE, Stage.WAITING, true);
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void n_rises_with_the_size_and_does_not_fall_with_it() {
        wantedReplicas = 5;
        start(0, 3);
        assertThat(decision.ring()).isEqualTo(RingStep.NONE);
        size = WantedSize.of(2);
        assertThat(after(20).ring().toString()).contains("too small for 3 replicas");
        size = WantedSize.of(4);
        run(3, "a");
        assertThat(changes(after(20))).containsExactlyInAnyOrder("JOIN g-3", "REPLICAS 4");
    }

    @Test
    void n_changes_only_if_all_pods_want_the_same_and_joins_do_not_wait_for_that() {
        wantedReplicas = 2;
        start(0, 3);
        assertThat(changes(decision)).containsExactly("REPLICAS 2");
        answers(1, 3, Stage.RUNNING, true);
        assertThat(after(1).ring().toString()).contains("g-1 does not have --follow-replicas 2");
        size = WantedSize.of(4);
        run(3, "a");
        answers(1, 4, Stage.RUNNING, true);
        assertThat(changes(after(20))).containsExactly("JOIN g-3");
    }

    @Test
    void a_join_is_withdrawn_by_the_lowest_member_that_is_up_once_all_read_the_smaller_size() {
        start(1, 3);
        proposeFourthPod();
        assertThat(after(1).ring()).isEqualTo(RingStep.NONE);
        liveness.put(PODS.pod(0), Liveness.DOWN);
        assertThat(after(1).ring())
                .isInstanceOfSatisfying(
                        RingStep.Withdraw.class,
                        step -> assertThat(step.command().unstaged()).containsExactly(PODS.pod(3)));
        answers(2, 4, Stage.RUNNING, true);
        assertThat(after(1).ring()).isInstanceOf(RingStep.Blocked.class);
    }

    @Test
    void at_size_zero_a_pod_waits_ten_minutes_for_a_change_that_does_not_advance() {
        start(0, 3);
        run(3, "a");
        proposeFourthPod();
        size = WantedSize.of(0);
        isTerminating = true;
        assertThat(after(600).mayStop()).isFalse();
        assertThat(after(1).mayStop()).isTrue();
    }

    @Test
    void stalled_leaves_keep_a_pod_unready_only_if_they_break_a_majority() {
        start(0, 6);
        size = WantedSize.of(3);
        liveness.put(PODS.pod(3), Liveness.DOWN);
        assertThat(after(1).readyObstacle()).isEmpty();
        liveness.put(PODS.pod(4), Liveness.DOWN);
        liveness.put(PODS.pod(5), Liveness.DOWN);
        assertThat(Rejection.toText(after(1).readyObstacle())).contains("Scale up again to 6");
    }

    private void terminateFourthPod() {
        start(3, 4);
        size = WantedSize.of(3);
        isTerminating = true;
    }

    private void settleWithoutFourthPod(int... informedPods) {
        List<RingMember> three =
                PODS.wanted(3).stream().map(id -> new RingMember(id, "a", 100)).toList();
        ring = Claim.change(ring, three);
        IntStream.of(informedPods).forEach(this::publishSettledRing);
    }

    private void publishSettledRing(int pod) {
        run(pod, "a", new TransitionProgress(ring.version(), null, null, 0, 0, 0, 0));
    }

    private void proposeFourthPod() {
        List<RingMember> four =
                PODS.wanted(4).stream().map(id -> new RingMember(id, "a", 100)).toList();
        proposal = new Proposal(1, PODS.pod(0), ring.version(), Claim.change(ring, four), new TreeSet<>());
    }

    private void start(int self, int members) {
        List<RingMember> all = PODS.wanted(members).stream()
                .map(id -> new RingMember(id, "a", 100))
                .toList();
        ring = members == 0 ? Ring.empty(16, 3) : Claim.first(16, 3, all);
        IntStream.range(0, members).forEach(pod -> run(pod, "a"));
        size = WantedSize.of(members);
        follower = new SizeFollower(PODS.pod(self), 1, FollowTimings.DEFAULT, wantedReplicas);
        after(20);
    }

    private void run(int pod, String zone) {
        run(pod, zone, TransitionProgress.NONE);
    }

    private void run(int pod, String zone, TransitionProgress progress) {
        NodeId id = PODS.pod(pod);
        descriptors.put(
                id,
                new MemberDescriptor(
                        id,
                        1,
                        1,
                        MemberDescriptor.ServingState.SERVING,
                        "",
                        "",
                        zone,
                        100,
                        true,
                        MessageCodec.FORMAT,
                        "",
                        0,
                        progress));
        liveness.put(id, Liveness.UP);
    }

    private void answers(int pod, int itsSize, Stage stage, boolean isComplete) {
        unusualAnswers.put(PODS.pod(pod), new PodStatus(itsSize, stage, true, isComplete, 0, 0));
    }

    private FollowDecision after(int seconds) {
        for (int i = 0; i < seconds; i++) {
            observe();
            answerAll();
        }
        return decision;
    }

    private void observe() {
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        follower.observed(new PodObservation(size, isTerminating, true, isEmpty, 0), cluster(), nowNanos, this);
    }

    private void answerAll() {
        PodStatus usual = new PodStatus(size.pods(), Stage.RUNNING, ring.version() > 0, true, 0, wantedReplicas);
        questions.forEach((peer, round) -> follower.received(
                peer,
                new Message.PodPoll(round, true, unusualAnswers.getOrDefault(peer, usual)),
                cluster(),
                nowNanos,
                this));
        questions.clear();
    }

    private KnownCluster cluster() {
        return new KnownCluster(
                new Topology(1, ring, proposal, null, false, new BitSet(), false), descriptors, liveness, hasSites);
    }

    private static List<String> changes(FollowDecision decided) {
        return ((RingStep.Commit) decided.ring())
                .command().changes().stream()
                        .map(change ->
                                change.kind() + " " + (change.replicas() > 0 ? change.replicas() : change.node()))
                        .toList();
    }

    @Override
    public void send(NodeId to, Message.PodPoll poll) {
        if (!poll.isAnswer()) {
            questions.put(to, poll.round());
        }
    }

    @Override
    public void decided(FollowDecision next) {
        decision = next;
    }
}
