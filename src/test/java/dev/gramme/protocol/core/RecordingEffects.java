package dev.gramme.protocol.core;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Records messages and writes. A write ends when the test says so. */
public class RecordingEffects implements PartialEffects {
    public final List<Message> sent = new ArrayList<>();
    public final List<Mutation> written = new ArrayList<>();

    private final WriteWaiters waiters = new WriteWaiters();
    private final ArrayDeque<WriteId> pending = new ArrayDeque<>();
    private long lastId;

    public void endWrites(EventContext event) {
        for (int left = pending.size(); left > 0; left--) {
            waiters.persisted(pending.remove(), event);
        }
    }

    @Override
    public void send(NodeId to, Message message) {
        sent.add(message);
    }

    @Override
    public WriteId persist(List<Mutation> mutations) {
        written.addAll(mutations);
        pending.add(new WriteId(++lastId));
        return pending.getLast();
    }

    @Override
    public void await(WriteId writeId, WriteWaiter waiter) {
        waiters.add(writeId, waiter);
    }

    @Override
    public void count(MetricEvent metricEvent) {}

    @Override
    public long nextId(RequestOrigin origin) {
        return ++lastId;
    }
}
