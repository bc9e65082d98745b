package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.transition.EvictionStatus.Stage;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Message.EvictionAnswer.Consent;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.StagedChange.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AutomaticEvictionTest extends EvictionFixture {
    AutomaticEvictionTest() {
        start("aabbc", PERIOD_SECONDS);
    }

    @Test
    void a_dead_member_is_evicted_and_rejoins_once_it_is_empty() {
        Ring first = topology().settled();
        kill(1);
        assertWaits(Stage.AWAY, "remove --force n1");
        assertRingFilesHaveFormat(5);

        storage.put(node(1), NOT_EMPTY);
        cluster.restart(1);
        run(LONG_SECONDS);
        assertWaits(Stage.RETURNED, "n1 is handing off");

        storage.clear();
        run(4);
        assertThat(topology().settled().members()).isEqualTo(first.members());
        assertRingFilesHaveFormat(4);
    }

    @Test
    void a_member_that_keeps_restarting_does_not_rejoin() {
        kill(4);
        for (int i = 0; i < 3; i++) {
            cluster.restart(4);
            run(PERIOD_SECONDS - 1);
        }
        assertWaits(Stage.RETURNED, "stay up for 6 s");
    }

    @Test
    void every_member_needs_the_setting() {
        setPeriod(3, 0);
        kill(4);
        assertWaits(Stage.DUE, "n3 runs without --evict-after");
    }

    @Test
    void every_member_must_have_found_it_down_for_its_whole_period() {
        setPeriod(3, 60);
        kill(4);
        assertWaits(Stage.DUE, "n3 has not found n4 down");
    }

    @Test
    void every_member_must_be_complete() {
        storage.put(node(3), REBUILDING);
        kill(4);
        assertWaits(Stage.DUE, "n3 is rebuilding");
    }

    @Test
    void every_member_must_answer() {
        cluster.cut(1, 3);
        kill(4);
        run(5);
        assertWaits(Stage.DUE, "n3 does not answer");
    }

    @Test
    void a_member_consents_only_for_the_same_ring() {
        setPeriod(1, 0);
        kill(4);
        assertThat(consentsOfThird(1)).containsExactly(Consent.GIVEN);
        assertThat(consentsOfThird(2)).containsExactly(Consent.OTHER_RING);
    }

    @Test
    void a_member_does_not_consent_while_it_is_rebuilding_or_the_ring_is_changing() {
        setPeriod(1, 0);
        storage.put(node(3), REBUILDING);
        kill(4);
        assertThat(consentsOfThird(1)).containsExactly(Consent.INCOMPLETE);

        storage.clear();
        stage(Kind.WEIGHT, 1);
        commit();
        assertThat(consentsOfThird(1)).containsExactly(Consent.OTHER_RING);
    }

    private List<Consent> consentsOfThird(long ringVersion) {
        Message.EvictionQuestion question = new Message.EvictionQuestion(1, ringVersion, node(4), "");
        List<Consent> consents = new ArrayList<>();
        for (ControlEffect effect : cluster.at(3).handle(new ControlEvent.Received(node(1), question))) {
            if (effect instanceof ControlEffect.Send send && send.message() instanceof Message.EvictionAnswer answer) {
                consents.add(answer.consent());
            }
        }
        return consents;
    }

    @Test
    void the_receivers_need_room() {
        cluster.running().forEach(process -> process.handle(new ControlEvent.StoredBytesChanged(10L << 30)));
        storage.put(node(3), withFree(1L << 30));
        kill(4);
        run(5);
        assertWaits(Stage.DUE, "n3 would receive");
    }

    @Test
    void the_last_member_of_a_zone_stays() {
        kill(5);
        run(5);
        assertWaits(Stage.DUE, "more copies in one zone");
    }

    @Test
    void a_zone_that_is_down_stays() {
        kill(3, 4);
        assertWaits(Stage.DUE, "n4 is down");
    }

    @Test
    void a_second_dead_member_stays() {
        kill(4);
        kill(1);
        assertThat(topology().latest().memberIds()).contains(node(1)).hasSize(4);
    }

    @Test
    void a_change_in_progress_is_left_alone() {
        cluster.kill(4);
        stage(Kind.WEIGHT, 1);
        commit();
        run(LONG_SECONDS);
        assertWaits(Stage.DUE, "a ring change is in progress");
    }

    @Test
    void a_cut_off_member_proposes_nothing_and_its_early_return_withdraws_its_eviction() {
        transfers = false;
        cluster.isolate(1);
        run(2 * LONG_SECONDS);
        assertThat(cluster.at(1).plane.view().topology().target()).isNull();
        assertWaits(Stage.COPYING, "copying");

        cluster.healLinks();
        run(6);
        assertThat(topology().latest().version()).isOne();
        assertRingFilesHaveFormat(4);
    }

    @Test
    void a_cancellation_restarts_the_timer() {
        transfers = false;
        kill(4);
        ask(new ClusterCommand.Cancel());
        run(PERIOD_SECONDS - 1);
        assertThat(topology().target()).isNull();
        run(4);
        assertWaits(Stage.COPYING, "copying");
    }

    @Test
    void an_eviction_is_withdrawn_while_another_member_stays_down() {
        transfers = false;
        kill(4);
        kill(3);
        assertThat(topology().target()).isNull();
        assertWaits(Stage.DUE, "is down, and all other members are needed");

        cluster.restart(3);
        setPeriod(3, PERIOD_SECONDS);
        run(LONG_SECONDS);
        assertWaits(Stage.COPYING, "copying");
    }

    @Test
    void an_eviction_is_withdrawn_while_a_source_needs_the_evicted_member_to_rebuild() {
        transfers = false;
        kill(4);
        storage.put(node(5), REBUILDING);
        run(LONG_SECONDS);
        assertThat(topology().target()).isNull();
        assertWaits(Stage.DUE, "n5 is rebuilding");
    }

    @Test
    void staged_changes_outlast_an_eviction_and_a_rejoin_unless_they_are_cancelled() {
        stage(Kind.LEAVE, 2);
        ask(new ClusterCommand.Cancel());
        stage(Kind.WEIGHT, 3);
        stage(Kind.WEIGHT, 4);
        kill(4);
        assertThat(topology().settled().evicted()).isEqualTo(node(4));
        cluster.restart(4);
        run(LONG_SECONDS);
        assertThat(topology().settled().version()).isEqualTo(3);

        assertThat(commit().changes()).extracting(StagedChange::node).containsExactly(node(3), node(4));
        assertThat(cluster.at(2).snapshot().ring().staged()).isEmpty();
    }

    @Test
    void a_staged_change_outlasts_a_withdrawal() {
        transfers = false;
        stage(Kind.WEIGHT, 3);
        kill(4);
        cluster.restart(4);
        run(4);
        assertThat(topology().target()).isNull();
        assertThat(cluster.at(2).snapshot().ring().staged())
                .extracting(StagedChange::node)
                .containsExactly(node(3));
    }

    @Test
    void a_rejoin_is_withdrawn_if_the_member_dies_again() {
        kill(4);
        transfers = false;
        cluster.restart(4);
        run(LONG_SECONDS);
        assertWaits(Stage.REJOINING, "receiving");

        kill(4);
        assertThat(topology().latest().evicted()).isEqualTo(node(4));
    }

    @Test
    void a_consent_to_an_earlier_poll_does_not_count_even_if_it_arrives_again() {
        setPeriod(5, 60);
        kill(4);
        Message.Control consent = cluster.at(3).effects.stream()
                .flatMap(effect -> effect instanceof ControlEffect.Send send
                                && send.message() instanceof Message.EvictionAnswer answer
                        ? Stream.of(answer)
                        : Stream.empty())
                .filter(answer -> answer.consent() == Consent.GIVEN)
                .findFirst()
                .orElseThrow();
        cluster.cut(1, 3);
        setPeriod(5, 1);

        for (int second = 0; second < 8; second++) {
            run(1);
            cluster.at(1).handle(new ControlEvent.Received(node(3), consent));
        }

        assertWaits(Stage.DUE, "n3 does not answer");
    }
}
