package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Register;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.VoteRequest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A network fault has delayed a proposer's votes by a second. It has ended, but a rival has the higher ballot. */
class OutbidProposerTest {
    private final ScriptedOwners owners = new ScriptedOwners();
    private final MiniCluster nodes = owners.nodes;

    @BeforeEach
    void getALateVote() {
        write(owners.key);
        nodes.pass(1_000);
        owners.votes(owners.second);
    }

    @Test
    void late_votes_do_not_make_the_first_pause_longer_than_the_replica_timeout() {
        assertThat(pauseAfterOutbid()).isBetween(400, 450);
    }

    @Test
    void the_pauses_grow_until_a_slow_rival_has_time_for_two_polls() {
        pauseAfterOutbid();

        assertThat(pauseAfterOutbid()).isBetween(800, 850);
        assertThat(pauseAfterOutbid()).isBetween(1_600, 1_650);
        assertThat(pauseAfterOutbid()).isBetween(1_900, 2_100);
    }

    @Test
    void a_pause_ends_early_when_the_votes_for_other_keys_are_fast_again() {
        pauseAfterOutbid();
        pauseAfterOutbid();
        Ballot rival = outbid();
        nodes.pass(10);
        write(otherKeyOfSamePartition());
        owners.votes(owners.second);
        nodes.pass(150);

        assertThat(hasPreparedAbove(rival)).isTrue();
    }

    private int pauseAfterOutbid() {
        Ballot rival = outbid();
        int millis = 0;
        while (!hasPreparedAbove(rival) && millis < 5_000) {
            nodes.pass(10);
            millis += 10;
        }
        return millis;
    }

    private Ballot outbid() {
        Ballot rival =
                new Ballot(owners.last(VoteRequest.Prepare.class).ballot().time() + 1, 7, 0);
        owners.store(owners.second, Register.promising(nodes.held(owners.second, owners.key), rival));
        owners.votes(owners.second);
        return rival;
    }

    private boolean hasPreparedAbove(Ballot rival) {
        return owners.sent(VoteRequest.Prepare.class).stream()
                .anyMatch(prepare ->
                        prepare.key().equals(owners.key) && prepare.ballot().isAbove(rival));
    }

    private Key otherKeyOfSamePartition() {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Key.of(owners.key.bucket(), "other" + i))
                .filter(key -> nodes.ring.partitionOf(key) == owners.partition)
                .findFirst()
                .orElseThrow();
    }

    private void write(Key key) {
        nodes.send(owners.first, nodes.command(key, CausalContext.EMPTY, "v").withTimeoutMillis(10_000));
    }
}
