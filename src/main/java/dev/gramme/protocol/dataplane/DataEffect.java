package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.KeyLock;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.protocol.dataplane.reads.DiskRead;
import dev.gramme.protocol.message.Message;
import java.util.List;

/** A request of a {@link DataPlane} to the runtime. */
public sealed interface DataEffect extends Effect {
    /** Send a message, without waiting. It is undeliverable if it is still queued at its deadline. */
    record Send(NodeId to, Message message, long deadlineNanos) implements DataEffect {
        public Send(NodeId to, Message message) {
            this(to, message, Effects.NO_DEADLINE);
        }
    }

    /** Make these mutations visible at once and durable soon. {@link DataEvent.Persisted} answers. */
    record Persist(WriteId writeId, List<Mutation> mutations) implements DataEffect {}

    /** Run this read on another thread. {@link DataEvent.ReadEnded} answers. */
    record Read(DiskRead read) implements DataEffect {}

    /**
     * An event that was set aside until its keys were read from the disk can be handled now: add an {@link
     * DataEvent.Resumed} to the end of this loop's queue. The plane handles one event at a time, and one read may end
     * the waits of many, so each comes back through the queue.
     */
    record Resume(long id) implements DataEffect {}

    /** Answers the event with this {@code request} number. Each such event names the type of its outcome. */
    record Answer(long request, Object outcome) implements DataEffect {}

    /**
     * Reports to the control plane that this loop has answered all requests that it began before the topology of {@code
     * epoch}.
     */
    record CaughtUp(long epoch) implements DataEffect {}

    /** Give this event to the control plane of this node. */
    record TellControl(ControlEvent event) implements DataEffect {}

    /**
     * An anti-entropy exchange with another owner has ended, for operators to see.
     *
     * @param remaining exchanges of loop {@code loop} that an {@link DataEvent.RepairNow} asked for and that are still
     *     to come
     */
    record ExchangeEnded(int loop, ExchangeReport exchangeReport, int remaining) implements DataEffect {}

    /**
     * Two copies of one version of {@code key} differ, so one of them was altered. All owners will keep the same copy.
     * For operators to see.
     */
    record VersionAltered(Key key) implements DataEffect {}

    /**
     * A transaction has held a lock on {@code key} for too long, or has left unfinished the hidden {@code key} that
     * holds its outcome. Have this node's {@link dev.gramme.protocol.transaction.Transactions} commit or abort it.
     */
    record Overdue(Key key, KeyLock lock) implements DataEffect {}

    /** A round of purging old tombstones that loop {@code loop} led has ended, for operators to see. */
    record PurgeRoundEnded(int loop, PurgeReport purgeReport) implements DataEffect {}

    /** A countable event happened {@code amount} times. */
    record Observed(MetricEvent metricEvent, long amount) implements DataEffect {}
}
