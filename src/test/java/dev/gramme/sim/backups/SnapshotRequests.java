package dev.gramme.sim.backups;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.snapshot.SnapshotReply;
import dev.gramme.protocol.backup.snapshot.SnapshotStep;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The requests of a consistent backup. Each runs the timeline until it is answered, so no event may call them. */
public final class SnapshotRequests {
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int POLL_MILLIS = 2;

    private final SimCluster cluster;
    private final LongConsumer pause;

    /** @param pause lets so many milliseconds pass */
    public SnapshotRequests(SimCluster cluster, LongConsumer pause) {
        this.cluster = cluster;
        this.pause = pause;
    }

    public SnapshotReply step(String member, long snapshot, SnapshotStep step, long maxBytes) {
        return this.<SnapshotReply>request(
                        member, (process, answer) -> process.snapshot(snapshot, step, maxBytes, answer))
                .orElse(SnapshotReply.failed("silent"));
    }

    /** Returns all states of the partition; empty if the owner has not delivered them. */
    public Optional<List<Message.KeyState>> read(String owner, int partition, BackupSection section) {
        List<Message.KeyState> records = new ArrayList<>();
        for (boolean isComplete = false; !isComplete; ) {
            Key after = records.isEmpty() ? null : records.getLast().key();
            Optional<BackupReply> reply =
                    request(owner, (process, answer) -> process.backUp(partition, section, after, answer));
            if (reply.isEmpty() || reply.get().status() != ReplicaStatus.OK) {
                return Optional.empty();
            }
            records.addAll(reply.get().page().keyStates());
            isComplete = reply.get().page().complete();
        }
        return Optional.of(records);
    }

    private <T> Optional<T> request(String member, BiConsumer<NodeProcess, Consumer<T>> request) {
        SimNode node = cluster.node(new NodeId(member));
        List<T> answers = new ArrayList<>();
        if (node.process() instanceof NodeProcess process) {
            node.run(process, () -> request.accept(process, answers::add));
            for (int waited = 0;
                    waited < TIMEOUT_MILLIS && answers.isEmpty() && node.process() == process;
                    waited += POLL_MILLIS) {
                pause.accept(POLL_MILLIS);
            }
        }
        return answers.stream().findFirst();
    }
}
