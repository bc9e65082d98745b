package dev.gramme.protocol.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PartialEffects;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SweepTest {
    private static final Key RECORD = TransactionRecord.keyOf(Bytes.utf8("queued"));

    @Test
    void an_open_transaction_without_locks_is_left_alone_until_the_default_deadline() {
        VersionSet open = Register.proposed(
                Ballot.NONE,
                new Version(
                        new Dot(7, 1),
                        1,
                        TransactionRecord.open(Bytes.utf8("digest")).encode(0, 0)),
                Bytes.EMPTY,
                null,
                Bytes.EMPTY);
        Sweep sweep = new Sweep((partition, key) -> open);
        sweep.entriesFor(new Mutation.SetState(0, RECORD, open), () -> VersionSet.EMPTY, 1, at(0));
        List<Key> overdue = new ArrayList<>();

        sweep.tick(at(4_800), (key, lock) -> overdue.add(key));
        assertThat(overdue).isEmpty();

        sweep.tick(at(5_000), (key, lock) -> overdue.add(key));
        assertThat(overdue).containsExactly(RECORD);
    }

    private static EventContext at(long millis) {
        return new EventContext(FiveNodes.without(), new Now(millis * 1_000_000, millis), new PartialEffects() {});
    }
}
