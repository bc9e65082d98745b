package dev.gramme.protocol.dataplane.reads;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.coordinator.QuorumRules;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.index.IndexUpkeep;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeRequest;
import java.util.List;

/**
 * Finds the keys that an event is going to read, as far as the event itself shows that, so that {@link ParkedEvents}
 * can set the event aside while other threads load them from the disk. Events are handled one at a time, so one that
 * waited for the disk would delay all others. A key that is missed here is still read, only with that delay.
 */
final class EventKeys {
    private EventKeys() {}

    /** Returns the keys of a request of a client or of a coordinator. Requests for the same key keep their order. */
    static List<Key> ofRequest(DataEvent event) {
        if (event instanceof DataEvent.Received received) {
            return ofRequest(received.message());
        }
        return switch (event) {
            case DataEvent.Get get -> List.of(get.command().key());
            case DataEvent.Put put -> List.of(put.command().key());
            case DataEvent.Renew renew -> List.of(renew.renewal().key());
            case DataEvent.PutTogether batch ->
                batch.puts().stream().map(put -> put.command().key()).toList();
            default -> List.of();
        };
    }

    private static List<Key> ofRequest(Message message) {
        if (message instanceof Message.Requests several) {
            return several.all().stream().map(Message.KeyRequest::key).toList();
        }
        return message instanceof Message.KeyRequest request ? List.of(request.key()) : List.of();
    }

    /**
     * Whether a majority of the key's other owners could serve this request, so that it need not wait for a stalled
     * disk here. A local quorum counts only this site's owners, of which there may be too few. A forwarded put must be
     * an <em>offer</em>, which this node may decline so that its sender turns to another owner.
     */
    static boolean mayGoElsewhere(DataEvent event, ClusterState cluster) {
        return switch (event) {
            case DataEvent.Get get -> needsAtMostMajority(get.command(), cluster);
            case DataEvent.Put put -> put.command().options().quorum() != Quorum.LOCAL;
            case DataEvent.PutTogether batch -> mayGoElsewhere(batch.puts().getFirst(), cluster);
            case DataEvent.Loaded loaded -> loaded.get() instanceof GetCommand get && needsAtMostMajority(get, cluster);
            case DataEvent.Received received ->
                received.message() instanceof Message.CoordinatePut put && put.isOffer();
            default -> false;
        };
    }

    private static boolean needsAtMostMajority(GetCommand get, ClusterState cluster) {
        int r = QuorumRules.ofGet(
                get.options(), cluster.bucket(get.key().bucket()), cluster.view(), cluster.partitionOf(get.key()));
        return get.options().quorum() != Quorum.LOCAL
                && r <= cluster.view().ring().majority();
    }

    /** Returns the keys of any other event. Requests may overtake it. */
    static List<Key> ofBackgroundWork(DataEvent event, ClusterState cluster) {
        return switch (event) {
            case DataEvent.Received received -> ofBackgroundWork(received.message(), cluster);
            case DataEvent.Restore restore ->
                restore.keyStates().stream().map(Message.KeyState::key).toList();
            case DataEvent.Explain explain -> List.of(explain.key());
            default -> List.of();
        };
    }

    private static List<Key> ofBackgroundWork(Message message, ClusterState cluster) {
        return switch (message) {
            case Message.StatesPage page ->
                page.entries().stream().map(Message.KeyState::key).toList();
            case Message.AbsenceRequest request -> request.keys();
            case PurgeRequest.Commit commit ->
                commit.keys().stream().map(KeyDigest::key).toList();
            case IndexRequest request -> IndexUpkeep.keysReadBy(request, cluster);
            default -> List.of();
        };
    }
}
