package dev.gramme.protocol.changes;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;

/**
 * Detects that a history can't keep up with the writes to its bucket, and asks all members to throttle them. A shard's
 * {@link Publisher} calls this class after each page. While changed keys wait too long for a page, it sends a
 * {@link ShardMessage.Pace} with the number of published changes, and the members admit half as many writes
 * ({@code strong.PacedWrites}).
 */
final class Backpressure {
    /** Writers are several times as fast as a publisher, so this delay already stands for seconds of backlog. */
    private static final int MAX_DELAY_MILLIS = 1_000;

    private static final Knob MAX_DELAY = new Knob("delay before writers are paced", MAX_DELAY_MILLIS, 20);

    /** Across data centres, so many round trips are added to the delay that is tolerated. */
    private static final int ROUND_TRIPS = 20;

    /** If fewer keys wait and all fit into a page, a delay comes from a fault, which throttling would not cure. */
    private static final Knob MANY_KEYS = new Knob("waiting keys before writers are paced", 128, 1);

    /** How long a publisher that has died may still slow writers down. */
    private static final int MAX_PACE_MILLIS = 5_000;

    private final Shard shard;
    private final ChangeStreams.Node node;
    private boolean isBehind;

    Backpressure(Shard shard, ChangeStreams.Node node) {
        this.shard = shard;
        this.node = node;
    }

    /**
     * @param published how many changes the page had
     * @param isContended whether several keys competed for its room
     * @param pageMillis how long it took
     */
    void pageEnded(int published, boolean isContended, long pageMillis, WaitingKeys waiting) {
        ClusterView view = node.view();
        long delayMillis = waiting.delayNanos(node.now().nanos()) / EventContext.NANOS_PER_MILLI;
        boolean wasBehind = isBehind;
        // Writers get their permits from published changes, so throttling after an empty page would stop them.
        isBehind = published > 0
                && (isContended || waiting.size() >= node.knobs().of(MANY_KEYS))
                && delayMillis
                        > node.knobs().of(MAX_DELAY)
                                + (long) ROUND_TRIPS * view.sites().roundTripMillis();
        if (!isBehind && !wasBehind) {
            return;
        }
        // For how long the throttling holds unless it is renewed. It must outlast the next page, which renews it. 0
        // ends it.
        int millis = isBehind ? (int) Math.min(MAX_DELAY_MILLIS + 2 * pageMillis, MAX_PACE_MILLIS) : 0;
        for (NodeId member : view.topology().members()) {
            if (view.mayAnswer(member)) {
                node.send(member, new ShardMessage.Pace(shard, published, millis));
            }
        }
    }
}
