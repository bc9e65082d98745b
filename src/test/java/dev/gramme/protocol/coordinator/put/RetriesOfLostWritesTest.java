package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client retries a write that another client read before it was on any disk. */
class RetriesOfLostWritesTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId first = three.ids.get(0);
    private final NodeId second = three.ids.get(1);
    private final PutCommand put = with(three.command(KEY, CausalContext.EMPTY, "old"), options(0, 2, false, 500));

    @Test
    void a_reader_of_the_lost_write_replaces_its_retry_while_one_node_still_knows_the_write() {
        CausalContext seen = readUnsynced();
        three.stuckDisk = node -> false;
        crash(first);
        crash(second);
        assertInstanceOf(PutOutcome.Written.class, three.put(second, put));
        three.put(second, KEY, seen, "new");
        assertEquals(List.of("new"), texts(readAll()));
    }

    @Test
    void a_retry_of_a_write_that_all_nodes_have_lost_becomes_a_sibling() {
        CausalContext seen = readUnsynced();
        three.stuckDisk = node -> false;
        three.ids.forEach(this::crash);
        PutOutcome.Written again = assertInstanceOf(PutOutcome.Written.class, three.put(second, put));
        assertFalse(seen.covers(again.dot()));
        three.put(second, KEY, seen, "new");
        assertEquals(List.of("new", "old"), texts(readAll()));
    }

    private VersionSet readAll() {
        return assertInstanceOf(GetOutcome.Read.class, three.get(first, KEY, options(3, 0, true, 1_000)))
                .versions();
    }

    private CausalContext readUnsynced() {
        three.stuckDisk = node -> true;
        assertInstanceOf(PutOutcome.Indeterminate.class, three.put(first, put));
        var read = three.get(first, KEY).versions();
        assertEquals(List.of("old"), texts(read));
        return read.context();
    }

    /** Drops the writes that were not fsynced, and starts the node as a new actor. */
    private void crash(NodeId node) {
        MemoryDisk disk = three.disks.get(node);
        disk.apply(new Mutation.DropPartition(three.ring.partitionOf(KEY)));
        disk.hints.clear();
        disk.renewActor();
        disk.renewHintActor();
        three.start(node);
    }
}
