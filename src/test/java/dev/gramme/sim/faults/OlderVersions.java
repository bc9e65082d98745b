package dev.gramme.sim.faults;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.compat.FormatDowngrade;
import dev.gramme.protocol.compat.OlderCatalogue;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.DiskEpoch;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Scenario;
import dev.gramme.sim.scenario.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that run a released version, as during a rolling upgrade. Such a node runs this version, except that it
 * sends no message that the released one does not know, and takes all others for as old as itself. So it uses nothing
 * that came later.
 */
public final class OlderVersions {
    /** The newest message formats of the released versions, except for the one that this build has too. */
    private static final List<Integer> RELEASED = Stream.of(
                    MessageCodec.RELEASED_FORMAT, 12, 13, 14, 15, 16, 17, 18, 19)
            .filter(format -> format < MessageCodec.FORMAT)
            .toList();

    /** By node, the newest format that it understands. */
    private final SortedMap<NodeId, Integer> formats = new TreeMap<>();

    private final boolean isMixed;

    public OlderVersions(Scenario scenario, List<NodeId> nodes, Randomness dice) {
        this.isMixed = scenario.has(Fault.ROLLING_UPGRADE);
        if (isMixed) {
            int oldest = scenario.has(Feature.FORMAT_15) ? 15 : dice.pick(since(Swarm.oldestFormatFor(scenario)));
            List<Integer> inUse = since(oldest);
            nodes.stream().filter(node -> dice.chance(0.6)).forEach(node -> formats.put(node, dice.pick(inUse)));
            formats.put(dice.pick(nodes), inUse.getFirst());
        }
    }

    private static List<Integer> since(int oldest) {
        return RELEASED.stream().filter(format -> format >= oldest).toList();
    }

    public int formatOf(NodeId node) {
        return formats.getOrDefault(node, MessageCodec.FORMAT);
    }

    /** Returns the nodes that are not upgraded yet. */
    public List<NodeId> nodes() {
        return new ArrayList<>(formats.keySet());
    }

    /** Gives the node the current version from its next start on. */
    void upgrade(NodeId node) {
        formats.remove(node);
    }

    /** Returns the view with the formats that the node's version believes the others to understand. */
    public ClusterView seenBy(NodeId self, ClusterView view) {
        if (!isMixed) {
            return view;
        }
        SortedMap<NodeId, Integer> older = new TreeMap<>();
        for (NodeId node : view.bootIds().keySet()) {
            int format = Math.min(formatOf(self), formatOf(node));
            if (!node.equals(self) && format < MessageCodec.FORMAT) {
                older.put(node, format);
            }
        }
        return new ClusterView(
                view.topology(),
                view.liveness(),
                view.nonMembers(),
                older,
                view.bootIds(),
                view.isCurrent(),
                view.sites(),
                view.isDiskChecked(),
                view.hasClusterId());
    }

    /** Returns the message as the receiver understands it; null if it can't be sent, as in production. */
    public @Nullable Message translate(NodeId from, NodeId to, Message message) {
        // Simulated members all announce the newest format, so each counts on the others' clocks.
        if (!isMixed || message instanceof Message.Clock) {
            return message;
        }
        if (message instanceof Message.Sync sync && sync.identityReport() != null) {
            // The descriptors of these nodes name the present format, so they need the handshake.
            return translate(from, to, sync.withIdentityReport(null)) instanceof Message.Sync older
                    ? older.withIdentityReport(sync.identityReport())
                    : null;
        }
        int newest = Math.min(formatOf(from), formatOf(to));
        if (message instanceof Message.DiskEpochs m && newest < Formats.DISK_EPOCHS) {
            // In production, the member's descriptor tells that it remembers no epochs.
            return new Message.DiskEpochs(
                    m.bootId(), m.receiverBootId(), DiskEpoch.NONE, DiskEpoch.NONE, false, m.isAnswer());
        }
        if (message instanceof Message.StoragePoll m && newest < Formats.STORAGE_REPORTS) {
            // In production, the member's descriptor tells that it sends no reports.
            return new Message.StoragePoll(m.askedNanos(), m.isAnswer(), Message.StorageReport.UNKNOWN);
        }
        Message understood =
                FormatDowngrade.of(newest < Formats.CATALOGUES ? withOlderBuckets(message) : message, newest);
        return MessageCodec.formatOf(understood) > newest ? null : understood;
    }

    /** The sender does this itself in production, where the descriptors of members tell their versions. */
    private static Message withOlderBuckets(Message message) {
        if (!(message instanceof Message.Sync m) || m.buckets() == null) {
            return message;
        }
        return new Message.Sync(
                m.cluster(),
                m.partitions(),
                m.replicas(),
                m.lineage(),
                m.answersToFollow(),
                m.gossip(),
                m.ring(),
                OlderCatalogue.pageOf(m.buckets().buckets()),
                m.accessKeys());
    }

    /** Returns the context that clients get. While versions differ, it has to be one that each of them understands. */
    public CausalContext forClients(CausalContext context) {
        return allUnderstand(Formats.RANGES) ? context : context.vector();
    }

    public boolean allUnderstand(int format) {
        return formats.values().stream().allMatch(newest -> newest >= format);
    }
}
