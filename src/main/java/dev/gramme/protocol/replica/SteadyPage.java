package dev.gramme.protocol.replica;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Turns a page of a listing into the answer to a {@link ListRequest.Steady}. Such a page of a strong bucket counts as
 * this owner's vote on many keys at once. So only a <i>steady</i> state gets a digest: one that was durable when the
 * request arrived, and has not changed since. Other keys are listed by name, and left to a get. Create this object
 * before the page is read.
 *
 * <p>The store lists records with their states. Those of other keys are loaded afterwards, as for gets.
 */
final class SteadyPage {
    /** A page ends when its loaded states have this size. A larger state is left to a get, which reserves memory. */
    private static final Knob MAX_STATE_BYTES = new Knob("loaded states of a strong page", 128 << 10, 1 << 10);

    private static final Knob MAX_LOADED_KEYS = new Knob("loaded keys of a strong page", 256, 1);

    private final ListRequest.Keys request;
    private final int partition;
    private final ReplicaStore store;
    private final PendingStateView stateView;
    private final IncompletePartitions incompletePartitions;
    private final Topology topology;
    private final long sequence;
    private final int generation;
    private final Knobs knobs;
    private final boolean couldVote;

    SteadyPage(
            ListRequest.Keys request,
            ReplicaStore store,
            PendingStateView stateView,
            IncompletePartitions incompletePartitions,
            ClusterState cluster) {
        this.request = request;
        this.partition = request.partition();
        this.store = store;
        this.stateView = stateView;
        this.incompletePartitions = incompletePartitions;
        this.topology = cluster.view().topology();
        this.sequence = stateView.sequence();
        this.generation = store.generation(partition);
        this.knobs = cluster.knobs();
        this.couldVote = mayVote(cluster);
    }

    void complete(ListReply.Keys listed, EventContext event, BiConsumer<ListReply, EventContext> then) {
        List<Key> toLoad = listed.page().keys().stream()
                .filter(key -> !key.name().isRecord())
                .limit(knobs.of(MAX_LOADED_KEYS))
                .map(this::keyOf)
                .toList();
        event.out().reads().load(toLoad, event, at -> then.accept(reply(listed, at.cluster()), at));
    }

    private ListReply reply(ListReply.Keys listed, ClusterState cluster) {
        try {
            KeyPage page = withLoadedStates(listed.page());
            boolean votes = couldVote && mayVote(cluster) && store.generation(partition) == generation;
            List<KeyPage.ListedKey> keys = page.keys().stream()
                    .map(key -> votes && isSmall(key) && stateView.isDurableSince(sequence, keyOf(key))
                            ? key
                            : key.nameOnly())
                    .toList();
            return new ListReply.Keys(listed.id(), listed.status(), new KeyPage(keys, page.last()), listed.fence());
        } catch (StoreBrokenException alreadyReported) {
            return request.refusal(ReplicaStatus.STORAGE_BROKEN);
        }
    }

    /**
     * Whether this owner could vote on the partition's strong keys, by the same conditions as an acceptor. It also says
     * no while a ring change moves the partition, because a majority of one ring then decides nothing. An owner whose
     * disk may have been rolled back or damaged may lack writes that it has accepted, and could confirm a stale value.
     * The highest fence marks a joining node that has not learned of past purges yet.
     */
    private boolean mayVote(ClusterState cluster) {
        return cluster.view().topology().epoch() == topology.epoch()
                && topology.quorums(partition).size() == 1
                && cluster.view().isDiskChecked()
                && incompletePartitions.statusOf(partition) == ReplicaStatus.OK
                && !cluster.purgeFences().minimumMergeFence(partition).equals(PurgeFence.HIGHEST);
    }

    private KeyPage withLoadedStates(KeyPage page) {
        List<KeyPage.ListedKey> keys = new ArrayList<>(page.keys());
        long bytes = 0;
        int loaded = 0;
        for (int i = 0; i < keys.size(); i++) {
            KeyPage.ListedKey listed = keys.get(i);
            if (listed.name().isRecord()) {
                continue;
            }
            if (bytes >= knobs.of(MAX_STATE_BYTES) || loaded++ == knobs.of(MAX_LOADED_KEYS)) {
                return new KeyPage(keys.subList(0, i), keys.get(i - 1).name());
            }
            Key key = keyOf(listed);
            // A state that is not in memory even after the load would make the loop wait for the disk, so it is
            // skipped.
            if (store.isInMemory(partition, key) || !store.hasFile(partition)) {
                VersionSet state = stateView.owned(partition, key);
                int size = StateCodec.sizeHint(state);
                if (size > knobs.of(MAX_STATE_BYTES)) {
                    break;
                }
                bytes += size;
                long digest = store.digestOf(partition, state);
                keys.set(
                        i,
                        new KeyPage.ListedKey(
                                listed.name(), listed.certain(), digest, request.withStates() ? state : null));
            }
        }
        return new KeyPage(keys, page.last());
    }

    private boolean isSmall(KeyPage.ListedKey key) {
        return !(key.state() instanceof VersionSet state) || StateCodec.sizeHint(state) <= knobs.of(MAX_STATE_BYTES);
    }

    private Key keyOf(KeyPage.ListedKey listed) {
        return Key.of(
                request.range().bucket(), listed.name(), topology.settled().partitions());
    }
}
