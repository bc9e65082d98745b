package dev.gramme.sim.backups;

import static dev.gramme.sim.backups.SimPartitionBackup.inTurn;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.KeyFilter;
import dev.gramme.protocol.backup.LeafRanges;
import dev.gramme.protocol.backup.chain.Increment;
import dev.gramme.protocol.backup.chain.IndexChanges;
import dev.gramme.protocol.backup.chain.StateIndex;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Fetches what has changed in a partition, and adds a file to its chain. The command compares Merkle leaves and digests
 * only in large partitions; here the dice decide.
 */
final class SimIncrement {
    /** Calls back only if the owner delivers. */
    interface Requests {
        void ask(NodeId owner, BackupRequest request, Consumer<BackupReply> then);
    }

    private final SimCluster cluster;
    private final int partition;
    private final List<NodeId> owners;
    private final List<Message.KeyState> hints;
    private final Requests requests;
    private final List<SimChain.File> files;
    private final int merges;
    private final StateIndex index;
    private final Increment increment;
    private final List<Message.KeyState> added = new ArrayList<>();

    /** Empty for all. */
    private BitSet leaves = new BitSet();

    SimIncrement(
            SimCluster cluster,
            int partition,
            SimChain previous,
            List<NodeId> owners,
            List<Message.KeyState> hints,
            Requests requests) {
        this.cluster = cluster;
        this.partition = partition;
        this.owners = owners;
        this.hints = hints;
        this.requests = requests;
        this.files = new ArrayList<>(previous.files().subList(0, previous.next().keptFiles()));
        this.merges = previous.next().merges();
        this.index = SimChain.indexOf(files);
        this.increment = new Increment(index, cluster.partitions());
    }

    void fetch(Randomness dice, Consumer<SimChain> done) {
        Consumer<List<KeyFilter>> readStates =
                filters -> inTurn(filters.iterator(), this::readStates, () -> done.accept(finish()));
        Runnable read = !files.isEmpty() && dice.chance(0.3)
                ? () -> compareDigests(readStates)
                : () -> readStates.accept(
                        leaves.isEmpty()
                                ? List.of(KeyFilter.Kind.PLAIN, KeyFilter.Kind.RECORDS)
                                : List.of(KeyFilter.Kind.ALL));
        if (!files.isEmpty() && dice.chance(0.3)) {
            compareLeaves(read);
        } else {
            read.run();
        }
    }

    private void compareLeaves(Runnable done) {
        BitSet changed = new BitSet();
        hints.forEach(hint -> changed.set(MerkleTree.leafOf(hint.key().token(), cluster.partitions())));
        BackupRequest request = new BackupRequest(partition, BackupSection.LEAVES, null);
        inTurn(
                owners.iterator(),
                (owner, next) -> requests.ask(owner, request, reply -> {
                    if (reply.leaves().isEmpty()) {
                        // The owner has no tree at the moment, so the whole partition is read.
                        done.run();
                    } else {
                        changed.or(index.differing(reply.leaves().stream()
                                .mapToLong(Long::longValue)
                                .toArray()));
                        next.run();
                    }
                }),
                () -> {
                    leaves = cluster.tampering().leavesOfIncrement(changed);
                    done.run();
                });
    }

    private void compareDigests(Consumer<List<KeyFilter>> then) {
        readCopies(BackupSection.DIGESTS, KeyFilter.Kind.ALL, keys -> {
            keys.forEach(increment::compare);
            then.accept(increment.changedKeys());
        });
    }

    private void readStates(KeyFilter filter, Runnable done) {
        readCopies(BackupSection.STATES, filter, keys -> {
            keys.stream().map(Increment::merged).filter(increment::offer).forEach(added::add);
            done.run();
        });
    }

    /** @param then receives the copies of each key, from the owners and the hints */
    private void readCopies(
            BackupSection section, KeyFilter filter, Consumer<Collection<List<Message.KeyState>>> then) {
        SortedMap<Key, List<Message.KeyState>> byKey = new TreeMap<>();
        Consumer<Message.KeyState> collect = copy ->
                byKey.computeIfAbsent(copy.key(), first -> new ArrayList<>()).add(copy);
        hints.stream().filter(hint -> filter.accepts(hint.key())).forEach(collect);
        List<Message.LeafRange> ranges = leaves.isEmpty() || filter != KeyFilter.Kind.ALL
                ? List.of()
                : LeafRanges.parse(LeafRanges.text(leaves), MerkleTree.LEAVES);
        BackupRequest first = new BackupRequest(partition, section, ranges, filter, null);
        inTurn(
                owners.iterator(),
                (owner, next) -> readPages(owner, first, collect, next),
                () -> then.accept(byKey.values()));
    }

    private void readPages(NodeId owner, BackupRequest from, Consumer<Message.KeyState> collect, Runnable done) {
        requests.ask(owner, from, reply -> {
            reply.page().keyStates().stream()
                    .filter(each -> from.only().accepts(each.key()))
                    .forEach(collect);
            if (reply.page().complete()) {
                done.run();
            } else {
                Key last = reply.page().keyStates().getLast().key();
                readPages(
                        owner,
                        new BackupRequest(partition, from.section(), from.leaves(), from.only(), last),
                        collect,
                        done);
            }
        });
    }

    private SimChain finish() {
        List<Bytes> pieces = new ArrayList<>();
        Increment.Result result = increment.finish(leaves, merges, piece -> pieces.add(IndexChanges.encode(piece)));
        files.add(new SimChain.File(added, pieces, result));
        return SimChain.of(files, cluster.partitions());
    }
}
