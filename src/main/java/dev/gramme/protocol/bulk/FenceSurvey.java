package dev.gramme.protocol.bulk;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.message.BulkPiece;
import dev.gramme.protocol.message.BulkRequest;
import dev.gramme.protocol.message.Message;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out early in which partitions this node has missed a purge. A node that has missed one, typically because its
 * disk was replaced, may hold deleted values. It must set its copy of the partition aside, and can install a bulk copy
 * only after its storage has made the next checkpoint.
 *
 * <p>If the node learnt of each purge only with that partition's copy, it would wait for one checkpoint per partition.
 * So when a copy reveals the first missed purge, {@link BulkCopies} begins this survey. For each partition that the
 * node has yet to refill, it asks another owner for the fence of its last purge, and passes that to
 * {@code PurgeFences}, which notices a missed one. The survey only saves time, so failures are ignored. Not
 * thread-safe.
 */
final class FenceSurvey implements Requester {
    private final NodeId self;
    private final IntPredicate isWanted;
    private final PendingRequests.Group requests;
    private boolean hasBegun;
    /** The partition that is being asked about. The survey asks about one at a time, in ascending order. */
    private int asked = -1;

    FenceSurvey(NodeId self, IntPredicate isWanted, PendingRequests.Group requests) {
        this.self = self;
        this.isWanted = isWanted;
        this.requests = requests;
    }

    /** Runs once, because a node misses purges only while it is not running. */
    void begin(EventContext event) {
        if (!hasBegun) {
            hasBegun = true;
            askNext(event);
        }
    }

    private void askNext(EventContext event) {
        ClusterView view = event.cluster().view();
        Ring ring = view.topology().settled();
        while (++asked < ring.partitions()) {
            NodeId owner = isWanted.test(asked) && ring.owns(self, asked) ? otherOwner(view) : null;
            if (owner != null) {
                long id = event.out().nextId(RequestOrigin.BACKGROUND);
                requests.send(
                        owner, id, BulkRequest.forFence(id, asked, ring.hash()), BulkCopy.TIMEOUT_MILLIS, this, event);
                return;
            }
        }
    }

    private @Nullable NodeId otherOwner(ClusterView view) {
        return view.sites().nearFirst(view.topology().settled().owners(asked)).stream()
                .filter(owner -> !owner.equals(self) && view.isReadable(owner))
                .filter(owner -> view.understands(owner, Formats.BULK_COPIES))
                .findFirst()
                .orElse(null);
    }

    @Override
    public void replied(Message.KeyReply reply, EventContext event) {
        if (reply instanceof BulkPiece piece) {
            event.cluster().purgeFences().observe(asked, /* fence= */ PurgeFence.NONE, piece.purgedFence());
        }
        askNext(event);
    }

    @Override
    public void failed(long id, NoReply why, EventContext event) {
        askNext(event);
    }
}
