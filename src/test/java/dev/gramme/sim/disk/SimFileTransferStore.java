package dev.gramme.sim.disk;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.protocol.replica.StateTraits;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** File transfers between simulated disks, with one key in each piece. Every partition with a key counts as large. */
public final class SimFileTransferStore implements FileTransferStore {
    private final SimNode node;
    private final Randomness random;
    private final Set<Integer> installing = new HashSet<>();

    public SimFileTransferStore(SimNode node, Randomness random) {
        this.node = node;
        this.random = random;
    }

    public boolean isInstalling(int partition) {
        return installing.contains(partition);
    }

    /** A random estimate, so that nodes also copy partitions of which they hold much. */
    @Override
    public long bytes(int partition) {
        return random.chance(0.6)
                ? 0
                : node.disk().visible().partition(partition).size();
    }

    @Override
    public boolean isLarge(int partition) {
        return !node.disk().visible().partition(partition).isEmpty();
    }

    @Override
    public Outgoing send(int partition) {
        return new Sent(partition);
    }

    @Override
    public Incoming receive(int partition) {
        return new Received(partition);
    }

    private void failIf(boolean isImpossible) {
        if (isImpossible || random.chance(0.02)) {
            throw new UnreadableException("the copy was interrupted");
        }
    }

    private final class Sent implements Outgoing {
        private final int partition;
        private @Nullable List<Map.Entry<Key, VersionSet>> snapshot;

        Sent(int partition) {
            this.partition = partition;
        }

        @Override
        public Piece read(Bytes position, int maxBytes) {
            if (snapshot == null) {
                snapshot = List.copyOf(new TreeMap<>(node.disk().visible().partition(partition)).entrySet());
            }
            failIf(snapshot.isEmpty()
                    || node.disk().readErrors().affects(partition)
                    || node.disk().corruptStates().isAny(partition));
            int index = position.isEmpty() ? 0 : Integer.parseInt(position.text());
            ByteWriter part =
                    FieldCodec.writeKey(new ByteWriter(64), snapshot.get(index).getKey());
            StateCodec.write(part, snapshot.get(index).getValue());
            return new Piece(
                    List.of(part.toBytes()),
                    index + 1 == snapshot.size() ? Bytes.EMPTY : Bytes.utf8(Integer.toString(index + 1)));
        }

        @Override
        public void close() {
            snapshot = List.of();
        }
    }

    private final class Received implements Incoming {
        private final int partition;
        private final SortedMap<Key, VersionSet> states = new TreeMap<>();

        Received(int partition) {
            this.partition = partition;
        }

        @Override
        public void add(Piece piece) {
            failIf(node.disk().isKnownFull());
            ByteReader part = new ByteReader(piece.parts().getFirst());
            states.put(FieldCodec.readKey(part), StateCodec.read(part));
        }

        @Override
        public boolean check(Filter keeps, int maxBytes) {
            StateTraits traits = new StateTraits();
            states.values().forEach(traits::add);
            if (!keeps.keepsAll(StateTraits.decode(traits.encode()))) {
                states.entrySet().removeIf(entry -> !keeps.test(entry.getKey(), entry.getValue()));
            }
            return random.chance(0.7);
        }

        @Override
        public long keys() {
            return states.size();
        }

        @Override
        public Runnable installation() {
            SimDisk disk = node.disk();
            int generation = disk.generation(partition);
            PurgeFence purgedFence = disk.visible().purgedFence(partition);
            installing.add(partition);
            return () -> {
                installing.remove(partition);
                failIf(generation != disk.generation(partition)
                        || !purgedFence.equals(disk.visible().purgedFence(partition))
                        || disk.readErrors().affects(partition)
                        || !disk.canInstall(partition));
                long nowNanos = node.cluster().timeline().nowNanos();
                disk.install(partition, states, node.cluster().tampering().installsCopiesOnTop())
                        .forEach(shown -> node.cluster().recordMutation(node.id(), shown, nowNanos));
            };
        }

        @Override
        public void close() {}
    }
}
