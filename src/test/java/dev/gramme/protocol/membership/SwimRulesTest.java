package dev.gramme.protocol.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.Rumour;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests one node. The tests play the other members. */
class SwimRulesTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final long MILLI = 1_000_000L;

    private record Sent(NodeId to, Message message) {}

    private final List<Sent> sent = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private final List<String> contacts = new ArrayList<>();
    private final Swim swim =
            new Swim(MembershipTableTest.descriptor("me", 1, 10), Timings.DEFAULT, 1, new RecordingEffects(), 0);
    private long millis;

    private final class RecordingEffects implements MembershipEffects {
        @Override
        public void send(NodeId to, Message message) {
            sent.add(new Sent(to, message));
        }

        @Override
        public void sync(NodeId to, boolean everything) {
            sent.add(new Sent(to, new Message.Sync("c", 8, 3, 0, 2, swim.introduction(to), null, null, null)));
        }

        @Override
        public void contact(String address, boolean everything) {
            assertTrue(everything, "only a node that looks for seeds sends just its own descriptor");
            contacts.add(address);
        }

        @Override
        public void refuseDuplicate(NodeId id, long bootId, @Nullable MemberDescriptor rival) {
            refusals.add(id + " " + bootId);
        }
    }

    @Test
    void a_suspicion_of_this_node_is_refuted_at_once_with_a_higher_incarnation() {
        meet("a", 1, 5);
        run(1_200);
        hear(A, 1, new Rumour.Accused(new NodeId("me"), 12, true, B));
        assertEquals(13, swim.localDescriptor().incarnation());
        sent.clear();
        run(100);
        assertTrue(sentRumours().contains(new Rumour.Alive(swim.localDescriptor())));
    }

    @Test
    void a_restarted_node_with_a_slow_clock_is_sent_its_earlier_descriptor_at_its_new_address() {
        meet("a", 1, 5);
        MemberDescriptor again = MembershipTableTest.descriptor("a", 2, 3);
        assertEquals(SenderKind.RIVAL, swim.introduce(again));
        run(5_000);
        assertEquals(List.of(again.bridge()), contacts);
    }

    @Test
    void no_member_is_suspected_because_connections_ended_while_this_node_was_paused() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        for (int i = 0; i < 200; i++) {
            run(10);
            answerEverything();
        }
        millis += 60_000;
        for (int i = 0; i < 10; i++) {
            run(10);
            while (!sent.isEmpty()) {
                Sent one = sent.removeFirst();
                swim.undeliverable(one.to(), (Message.Control) one.message());
            }
        }
        assertEquals(MemberStatus.ALIVE, swim.status(A));
        assertEquals(MemberStatus.ALIVE, swim.status(B));
    }

    @Test
    void an_old_suspicion_of_this_node_needs_no_refutation() {
        meet("a", 1, 5);
        hear(A, 1, new Rumour.Accused(new NodeId("me"), 9, true, B));
        assertEquals(10, swim.localDescriptor().incarnation());
    }

    @Test
    void a_refutation_is_repeated_for_a_member_that_still_suspects() {
        meet("a", 1, 5);
        run(1_200);
        Rumour accused = new Rumour.Accused(new NodeId("me"), 12, false, B);
        hear(A, 1, accused);
        run(1_000);
        sent.clear();
        Gossip gossip = new Gossip(1, 0, 0, 0, List.of(accused));
        swim.receive(A, new Message.Ping(77, gossip), gossip);
        Message.Ack ack = (Message.Ack) last(Message.Ack.class).message();
        assertTrue(
                ack.gossip().rumours().contains(new Rumour.Alive(swim.localDescriptor())),
                "the accuser has not heard the first refutation");
    }

    @Test
    void every_message_to_a_suspect_tells_it_about_the_suspicion() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        run(1_200);
        Rumour accused = new Rumour.Accused(A, 5, false, B);
        hear(B, 1, accused);
        for (int i = 0; i < 100; i++) {
            run(10);
            answerEverything();
        }
        swim.receive(A, new Message.Ping(77, gossip(1)), gossip(1));
        Message.Ack ack = (Message.Ack) last(Message.Ack.class).message();
        assertTrue(ack.gossip().rumours().contains(accused)
                || ack.gossip().rumours().stream()
                        .anyMatch(
                                r -> r instanceof Rumour.Accused c && c.member().equals(A)));
    }

    @Test
    void a_member_that_can_not_be_sent_to_gets_no_requests_and_others_are_asked_to_ping_it() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        run(1_200);
        answerEverything();
        swim.undeliverable(A, new Message.Rumours(gossip(1)));
        assertFalse(swim.isReachable(A));
        assertEquals(
                MemberStatus.ALIVE,
                swim.status(A),
                "the cause may be this node's own network, so others are not informed");
        Sent ping = last(Message.Ping.class);
        assertEquals(A, ping.to());
        swim.undeliverable(A, (Message.Control) ping.message());
        Sent request = last(Message.PingRequest.class);
        assertEquals(B, request.to());
        swim.receive(B, new Message.Nack(((Message.PingRequest) request.message()).sequence(), gossip(1)), gossip(1));
        assertEquals(MemberStatus.SUSPECT, swim.status(A), "no other member reaches it either");
    }

    @Test
    void a_member_that_answers_only_others_is_not_suspected() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        run(1_200);
        for (int i = 0; i < 300; i++) {
            run(10);
            for (Sent one : List.copyOf(sent)) {
                boolean toB = one.to().equals(B);
                if (one.message() instanceof Message.Ping ping && toB) {
                    swim.receive(B, new Message.Ack(ping.sequence(), gossip(1)), gossip(1));
                } else if (one.message() instanceof Message.PingRequest asked && toB) {
                    swim.receive(B, new Message.Ack(asked.sequence(), gossip(1)), gossip(1));
                }
            }
            sent.clear();
        }
        assertEquals(MemberStatus.ALIVE, swim.status(A));
        assertFalse(swim.isReachable(A));
        assertTrue(swim.isReachable(B));
    }

    @Test
    void no_member_is_suspected_for_the_time_in_which_this_node_was_paused() {
        meet("a", 1, 5);
        for (int i = 0; i < 200; i++) {
            run(10);
            answerEverything();
        }
        run(300);
        millis += 60_000;
        swim.advanceTime(millis * MILLI);
        swim.tick();
        assertEquals(MemberStatus.ALIVE, swim.status(A));
        assertTrue(swim.isReachable(A));
    }

    private void aIsDownForLong() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        hear(B, 1, new Rumour.Accused(A, 5, true, B));
        millis += Timings.DEFAULT.forgetMillis() + 1_000;
        swim.advanceTime(millis * MILLI);
    }

    @Test
    void nodes_outside_the_ring_that_are_down_for_long_are_forgotten_permanently() {
        aIsDownForLong();
        swim.forget(A::equals);
        assertTrue(swim.descriptors().containsKey(A), "a member of the ring stays known for ever");
        millis += 2_000;
        swim.advanceTime(millis * MILLI);
        swim.forget(id -> false);
        assertFalse(swim.descriptors().containsKey(A));
        hear(B, 1, new Rumour.Alive(MembershipTableTest.descriptor("a", 1, 5)));
        assertFalse(swim.descriptors().containsKey(A));
        hear(B, 1, new Rumour.Alive(MembershipTableTest.descriptor("a", 2, 6)));
        assertTrue(swim.descriptors().containsKey(A), "a later boot may join again");
    }

    @Test
    void a_forgotten_node_that_introduces_itself_is_a_member_again_although_nothing_has_changed_for_it() {
        aIsDownForLong();
        swim.forget(A::equals);
        millis += 2_000;
        swim.advanceTime(millis * MILLI);
        swim.forget(id -> false);
        assertFalse(swim.descriptors().containsKey(A));
        assertEquals(SenderKind.MEMBER, swim.introduce(MembershipTableTest.descriptor("a", 1, 5)));
    }

    @Test
    void a_second_process_is_refused_if_the_first_answers_and_accepted_if_nobody_does() {
        meet("a", 1, 5);
        MemberDescriptor second = MembershipTableTest.descriptor("a", 2, 9);
        sent.clear();
        assertEquals(SenderKind.RIVAL, swim.introduce(second));
        Message.Ping question = (Message.Ping) last(Message.Ping.class).message();
        swim.receive(A, new Message.Ack(question.sequence(), gossip(1)), gossip(1));
        assertEquals(List.of("a 2"), refusals);
        assertEquals(1, swim.descriptors().get(A).bootId());
        assertEquals(SenderKind.RIVAL, swim.introduce(second));
        run(1_500);
        assertEquals(2, swim.descriptors().get(A).bootId());
    }

    @Test
    void a_process_that_answers_at_the_known_address_is_the_member() {
        meet("a", 1, 5);
        sent.clear();
        swim.introduce(MembershipTableTest.descriptor("a", 2, 9));
        Message.Ping question = (Message.Ping) last(Message.Ping.class).message();
        swim.receive(A, new Message.Ack(question.sequence(), gossip(2)), gossip(2));
        assertEquals(2, swim.descriptors().get(A).bootId());
        assertEquals(List.of(), refusals);
    }

    @Test
    void an_unknown_process_at_a_members_address_is_asked_for_its_descriptor() {
        meet("a", 1, 5);
        sent.clear();
        swim.receive(A, new Message.Rumours(gossip(2)), gossip(2));
        Message.Ping question = (Message.Ping) last(Message.Ping.class).message();
        swim.receive(A, new Message.Ack(question.sequence(), gossip(2)), gossip(2));
        assertEquals(A, last(Message.Sync.class).to());
    }

    @Test
    void a_member_with_another_digest_is_sent_everything_although_a_third_one_agrees() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        for (int i = 0; i < 100; i++) {
            millis += 100;
            swim.advanceTime(millis * MILLI);
            Gossip same = new Gossip(1, 0, 0, swim.membersHash(), List.of());
            swim.receive(A, new Message.Rumours(same), same);
            hear(B, 1);
        }
        assertEquals(B, last(Message.Sync.class).to());
    }

    @Test
    void impossible_descriptors_are_not_accepted() {
        assertEquals(Optional.empty(), CompatibilityCheck.rejection(MembershipTableTest.descriptor("a", 1, 5)));
        for (String address : List.of("", "nohost", "host:", "host:99999", "host:0", "a b:1", ":1", "::1:7", "[::1]")) {
            assertFalse(CompatibilityCheck.isAddress(address), address);
        }
        for (String address : List.of("host:1", "10.0.0.1:65535", "[::1]:7800", "n1.example.org:7800")) {
            assertTrue(CompatibilityCheck.isAddress(address), address);
        }
        MemberDescriptor far = MembershipTableTest.descriptor("a", 1, MemberDescriptor.MAX_INCARNATION);
        meet("b", 1, 5);
        hear(B, 1, new Rumour.Alive(far));
        assertFalse(swim.descriptors().containsKey(A));
    }

    @Test
    void an_incarnation_that_no_member_could_exceed_is_ignored() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        NodeId me = new NodeId("me");
        for (long far : new long[] {MemberDescriptor.MAX_INCARNATION, MemberDescriptor.MAX_INCARNATION / 2}) {
            hear(B, 1, new Rumour.Accused(me, far, true, B), new Rumour.Accused(A, far, true, B));
            hear(B, 1, new Rumour.Alive(MembershipTableTest.descriptor("me", 7, far)));
            assertEquals(
                    Optional.empty(),
                    CompatibilityCheck.rejection(swim.localDescriptor()),
                    "it could say nothing any more that others believe");
            assertEquals(10, swim.localDescriptor().incarnation());
            assertEquals(MemberStatus.ALIVE, swim.status(A));
        }
    }

    @Test
    void an_answer_after_the_end_of_the_probe_still_shows_that_the_member_is_reachable() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        run(1_200);
        answerEverything();
        swim.undeliverable(A, new Message.Rumours(gossip(1)));
        Message.Ping ping = (Message.Ping) last(Message.Ping.class).message();
        run(1_000);
        assertFalse(swim.isReachable(A));
        swim.receive(B, new Message.Ack(ping.sequence(), gossip(1)), gossip(1));
        assertFalse(swim.isReachable(A), "that was another's answer");
        swim.receive(A, new Message.Ack(ping.sequence(), gossip(1)), gossip(1));
        assertTrue(swim.isReachable(A));
    }

    @Test
    void suspicions_of_forgotten_and_unknown_members_are_forgotten_too() {
        NodeId nobody = new NodeId("nobody");
        meet("a", 1, 5);
        meet("b", 1, 5);
        hear(B, 1, new Rumour.Accused(A, 5, true, B), new Rumour.Accused(nobody, 5, true, B));
        for (int i = 0; i < 3; i++) {
            millis += Timings.DEFAULT.forgetMillis() / 2 + 1_000;
            swim.advanceTime(millis * MILLI);
            swim.forget(id -> false);
            hear(B, 1, new Rumour.Accused(A, 5, true, B), new Rumour.Accused(nobody, 5, true, B));
        }
        assertEquals(
                List.of(),
                swim.fullGossip().rumours().stream()
                        .filter(rumour ->
                                rumour.member().equals(A) || rumour.member().equals(nobody))
                        .toList());
    }

    @Test
    void a_node_outside_the_ring_is_not_forgotten_early() {
        meet("a", 1, 5);
        meet("b", 1, 5);
        hear(B, 1, new Rumour.Accused(A, 5, true, B));
        swim.advanceTime((Timings.DEFAULT.forgetMillis() - 1_000) * MILLI);

        swim.forget(id -> false);

        assertTrue(swim.descriptors().containsKey(A));
    }

    @ParameterizedTest
    @CsvSource({"here, DOWN", "there, SUSPECT"})
    void only_the_own_site_can_declare_a_neighbour_down(String siteOfAccuser, MemberStatus expected) {
        Swim inSite = new Swim(
                MembershipTableTest.descriptor("me", 1, 10, "here"),
                Timings.DEFAULT.withZoneRoundTrip(120),
                1,
                new RecordingEffects(),
                0);
        inSite.introduce(MembershipTableTest.descriptor("a", 1, 5, "here"));
        inSite.introduce(MembershipTableTest.descriptor("b", 1, 5, siteOfAccuser));
        Gossip decision = new Gossip(1, 0, 0, 0, List.of(new Rumour.Accused(A, 5, true, B)));

        inSite.receive(B, new Message.Rumours(decision), decision);

        assertEquals(expected, inSite.status(A));
    }

    private void meet(String name, long bootId, long incarnation) {
        swim.advanceTime(millis * MILLI);
        assertEquals(SenderKind.MEMBER, swim.introduce(MembershipTableTest.descriptor(name, bootId, incarnation)));
    }

    private void hear(NodeId from, long bootId, Rumour... rumours) {
        Gossip gossip = new Gossip(bootId, 0, 0, 0, List.of(rumours));
        swim.receive(from, new Message.Rumours(gossip), gossip);
    }

    private void answerEverything() {
        for (Sent one : List.copyOf(sent)) {
            if (one.message() instanceof Message.Ping ping) {
                swim.receive(one.to(), new Message.Ack(ping.sequence(), gossip(1)), gossip(1));
            }
        }
        sent.clear();
    }

    private void run(long forMillis) {
        for (long end = millis + forMillis; millis < end; millis += 10) {
            swim.advanceTime(millis * MILLI);
            swim.tick();
        }
    }

    private static Gossip gossip(long bootId) {
        return new Gossip(bootId, 0, 0, 0, List.of());
    }

    private Sent last(Class<? extends Message> type) {
        return sent.stream()
                .filter(one -> type.isInstance(one.message()))
                .reduce((first, second) -> second)
                .orElseThrow();
    }

    private List<Rumour> sentRumours() {
        List<Rumour> sentRumours = new ArrayList<>();
        for (Sent one : sent) {
            if (one.message() instanceof Message.Rumours rumours) {
                sentRumours.addAll(rumours.gossip().rumours());
            }
        }
        return sentRumours;
    }
}
