package dev.gramme.protocol.filetransfer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.PlainStates;
import dev.gramme.protocol.replica.StateTraits;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PlainStatesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Version VERSION = new Version(new Dot(1, 1), 1L << 40, Content.value(Bytes.utf8("v"), ""));
    private static final long WRITTEN_MILLIS = HybridLogicalClock.millis(VERSION.time());
    private static final VersionSet STATE = VersionSet.EMPTY.put(CausalContext.EMPTY, VERSION);
    private static final PlainStates PLAIN = new PlainStates(2, WRITTEN_MILLIS + 1);

    private static VersionSet strong(@Nullable KeyLock lock, Bytes changes) {
        Ballot ballot = new Ballot(1, 1, 0);
        return new VersionSet(
                STATE.context(),
                STATE.siblings(),
                STATE.replaced(),
                new Register(ballot, ballot, Bytes.EMPTY, lock, changes, CausalContext.EMPTY));
    }

    @Test
    void earlier_versions_of_other_actors_need_no_merge() {
        assertTrue(PLAIN.test(KEY, STATE));
        assertTrue(PLAIN.test(KEY, strong(null, Bytes.EMPTY)));
    }

    @Test
    void a_version_of_the_own_actor_needs_a_merge() {
        assertFalse(new PlainStates(1, WRITTEN_MILLIS + 1).test(KEY, STATE));
    }

    @Test
    void a_version_that_the_clock_has_not_passed_needs_a_merge() {
        assertFalse(new PlainStates(2, WRITTEN_MILLIS).test(KEY, STATE));
    }

    private static StateTraits traits(VersionSet... states) {
        StateTraits traits = new StateTraits();
        List.of(states).forEach(traits::add);
        return StateTraits.decode(traits.encode());
    }

    @Test
    void traits_vouch_for_states_only_if_none_of_them_may_need_a_merge() {
        VersionSet withOwnDot =
                new VersionSet(STATE.context().withDot(new Dot(2, 9)), STATE.siblings(), STATE.replaced());

        assertTrue(PLAIN.keepsAll(traits(STATE)));
        assertFalse(new PlainStates(1, WRITTEN_MILLIS + 1).keepsAll(traits(STATE)));
        assertFalse(new PlainStates(2, WRITTEN_MILLIS).keepsAll(traits(STATE, VersionSet.EMPTY)));
        assertFalse(PLAIN.keepsAll(traits(withOwnDot, STATE)));
        assertFalse(PLAIN.keepsAll(traits(strong(null, Bytes.EMPTY), STATE)));
    }

    @Test
    void locks_open_transactions_and_unsent_changes_need_a_merge() {
        assertFalse(PLAIN.test(KEY, strong(new KeyLock(Bytes.utf8("t"), VERSION.dot(), VERSION.dot()), Bytes.EMPTY)));
        assertFalse(PLAIN.test(Key.of(Catalogue.TRANSACTIONS, "t"), strong(null, Bytes.EMPTY)));
        assertFalse(PLAIN.test(KEY, strong(null, Bytes.of(new byte[40]))));
    }
}
