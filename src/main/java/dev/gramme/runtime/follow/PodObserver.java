package dev.gramme.runtime.follow;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.follow.PodObservation;
import dev.gramme.protocol.controlplane.follow.PodSet;
import dev.gramme.protocol.controlplane.follow.WantedSize;
import dev.gramme.protocol.message.Message;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.storage.NodeStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Collects facts about this node for automatic scaling ({@code --follow}), in which nodes join and leave the ring to
 * match a wanted number of Kubernetes pods. The membership logic that decides those steps can't see the storage. So it
 * is told whether the node has all of its data, whether it has handed everything off, and how much disk space is free.
 * {@link FollowLoop} asks for these facts each time that it has read the wanted number.
 */
public final class PodObserver {
    private static final Logger LOG = Logger.getLogger("gramme");

    private final NodeId self;
    private final Path dataDirectory;
    private final NodeStorage storage;
    private final RingAdmin ring;
    private final AntiEntropy antiEntropy;

    public PodObserver(NodeId self, Path dataDirectory, NodeStorage storage, RingAdmin ring, AntiEntropy antiEntropy) {
        this.self = self;
        this.dataDirectory = dataDirectory;
        this.storage = storage;
        this.ring = ring;
        this.antiEntropy = antiEntropy;
    }

    PodObservation observe(WantedSize size, boolean isTerminating) {
        boolean isComplete =
                ring.view().takesRequests(self) && antiEntropy.rebuild().isDone();

        return new PodObservation(size, isTerminating, isComplete, isEmpty(), freeBytes());
    }

    /** Returns the facts on which ring changes depend, without waiting for the disk. */
    public ControlEvent.StorageObserved observeStorage(long freeBytes) {
        Ring settled = ring.view().topology().settled();
        List<Long> sizes = new ArrayList<>(settled.partitions());
        BitSet incomplete = new BitSet();
        for (int partition = 0; partition < settled.partitions(); partition++) {
            sizes.add(storage.storedBytes(partition));
            incomplete.set(
                    partition, storage.incompletePartitions().isIncomplete(partition) && settled.owns(self, partition));
        }
        return new ControlEvent.StorageObserved(isEmpty(), new Message.StorageReport(freeBytes, sizes, incomplete));
    }

    /** Whether nothing is left to hand off: no keys, no hints, and no updates for an index or a change stream. */
    private boolean isEmpty() {
        return storage.storedBytes() == 0
                && storage.hints().counts().isEmpty()
                && storage.outboxStore().count() == 0;
    }

    /** The wanted pods that this node does not see running. */
    List<NodeId> absentPods(int size) {
        List<NodeId> absent = new ArrayList<>(PodSet.of(self).wanted(size));
        absent.remove(self);
        ring.cluster().members().stream()
                .filter(member -> member.liveness() == Liveness.State.UP)
                .forEach(member -> absent.remove(member.id()));
        return absent;
    }

    private long freeBytes() {
        try {
            return Files.getFileStore(dataDirectory).getUsableSpace();
        } catch (IOException e) {
            LOG.debugf(e, "the free space in %s is not known", dataDirectory);
            return Long.MAX_VALUE;
        }
    }
}
