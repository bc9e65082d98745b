package dev.gramme.protocol.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.changes.Expiries;
import dev.gramme.protocol.changes.Flushes;
import dev.gramme.protocol.changes.Notices;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.RecordingEffects;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.dataplane.MemoryDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PreviousStatesTest implements OutboxConsumer {
    private static final Key KEY = Key.of("b", "k");
    private static final VersionSet VALUE =
            Register.alone(new Version(new Dot(7, 1), 1, Content.value(Bytes.EMPTY, "")));
    private static final Mutation ENTRY = new Mutation.SetPendingUpdate(0, KEY, VALUE);

    private final List<VersionSet> statesBefore = new ArrayList<>();

    @Test
    void a_write_gets_its_entries_even_if_the_previous_state_is_unreadable() {
        MemoryDisk disk = new MemoryDisk(1);
        disk.broken = true;
        Outbox outbox = new Outbox(new MemoryOutbox(), disk::read, LoopPartitions.ALL, 8);
        outbox.addUrgent(this);

        write(outbox);
        write(outbox);
        outbox.eventEnded();
        write(outbox);

        assertThat(statesBefore).containsExactly(VersionSet.EMPTY, VALUE, VersionSet.EMPTY);
    }

    private static void write(Outbox outbox) {
        Mutation set = new Mutation.SetState(0, KEY, VALUE);
        EventContext event = new EventContext(FiveNodes.without(), new Now(0, 0), new RecordingEffects());
        assertThat(outbox.extend(new WriteId(1), List.of(set), event)).containsExactly(set, ENTRY);
    }

    @Override
    public boolean isInterestedIn(Mutation.SetState set, ClusterState cluster) {
        return true;
    }

    @Override
    public List<Mutation> entriesFor(
            Mutation.SetState set, Supplier<VersionSet> before, WriteId writeId, EventContext event) {
        statesBefore.add(before.get());
        return List.of(ENTRY);
    }

    @Override
    public ScanTarget scanTarget() {
        NodeId self = FiveNodes.OWNERS.getFirst();
        MemoryOutbox store = new MemoryOutbox();
        return new Notices(
                        self,
                        new Expiries(self),
                        new Flushes(
                                self,
                                LoopPartitions.ALL,
                                store,
                                partition -> false,
                                (partition, request, since, topology) -> true),
                        store,
                        new PendingRequests(),
                        Knobs.USUAL)
                .scanTarget();
    }
}
