package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.WriteWaiters;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's storage and network as the purge protocol sees them. Tests set what it answers and read what was written and
 * sent.
 */
final class RecordingPurgeStore implements PurgeStore, PartialEffects {
    final List<List<Mutation>> logEntries = new ArrayList<>();
    final List<Message> sent = new ArrayList<>();
    final List<PurgeReport> reports = new ArrayList<>();
    final WriteWaiters writeWaiters = new WriteWaiters();

    boolean holds;
    boolean keepsHints;
    boolean isIncomplete;
    boolean isRebuildingDamage;
    /** Whether the node believes that its hints are newer than any purge. */
    boolean takesHintsForFresh;

    boolean canMarkIncomplete = true;
    boolean isPurgeable = true;
    boolean writable = true;
    boolean hasJustWritten;
    boolean hasOlderRequests;
    PurgeFence promised = PurgeFence.NONE;
    /** How many log entries of hints come before the one that sets a partition aside. */
    int logEntriesOfHints;
    /** The partition that can't be marked incomplete; -1 for none. */
    int unmarkable = -1;

    @Nullable
    Page page;

    int timesMarkedIncomplete;
    int hintScans;
    int pagesRead;
    /** The fence from which on hints stayed at the last scan. */
    PurgeFence hintsStayFrom = PurgeFence.of(-1);

    private PurgeFence purgedFence = PurgeFence.NONE;
    private long last;

    /** The id of the last log entry. */
    WriteId writeId() {
        return new WriteId(last);
    }

    @Override
    public PurgeFence purgedFence(int partition) {
        return purgedFence;
    }

    @Override
    public PurgeFence promisedFence(int partition) {
        return promised;
    }

    @Override
    public PurgeFence restoreFence(int partition) {
        return promised;
    }

    @Override
    public boolean hasOlderRequests(int partition, PurgeFence fence) {
        return hasOlderRequests;
    }

    @Override
    public boolean keepsHints(int partition) {
        return keepsHints;
    }

    @Override
    public boolean holds(int partition) {
        return holds;
    }

    @Override
    public boolean isIncomplete(int partition) {
        return isIncomplete;
    }

    @Override
    public boolean isWritable() {
        return writable;
    }

    @Override
    public void purgeableKeys(
            int partition,
            @Nullable Key after,
            int maxBytes,
            int maxKeys,
            long ageMillis,
            EventContext event,
            Consumer<@Nullable Page> then) {
        pagesRead++;
        then.accept(page);
    }

    @Override
    public boolean isDurable(Key key) {
        return true;
    }

    @Override
    public boolean isPurgeable(int partition, KeyDigest key, long wallMillis, long ageMillis) {
        return isPurgeable;
    }

    @Override
    public boolean prepareQuarantine(int partition) {
        timesMarkedIncomplete++;
        return canMarkIncomplete && partition != unmarkable;
    }

    @Override
    public boolean hasUnappliedWrites() {
        return hasJustWritten;
    }

    @Override
    public boolean isRebuildingDamage(int partition) {
        return isRebuildingDamage;
    }

    @Override
    public void forgetHintFences() {
        takesHintsForFresh = false;
    }

    @Override
    public HintDrops hintDrops(int partition, PurgeFence fence) {
        hintsStayFrom = fence;
        hintScans++;
        if (takesHintsForFresh) {
            return new HintDrops(List.of(), true);
        }
        logEntriesOfHints--;
        return new HintDrops(
                List.of(new Mutation.DropHint(partition, PurgeFixture.KEY, PurgeFixture.B)), logEntriesOfHints < 0);
    }

    @Override
    public void send(NodeId to, Message message) {
        sent.add(message);
    }

    @Override
    public WriteId persist(List<Mutation> mutations) {
        logEntries.add(mutations);
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Purge purge) {
                purgedFence = PurgeFence.max(purgedFence, purge.purgedFence());
            }
        }
        return new WriteId(++last);
    }

    @Override
    public void await(WriteId writeId, WriteWaiter waiter) {
        writeWaiters.add(writeId, waiter);
    }

    @Override
    public void count(MetricEvent metricEvent) {}

    @Override
    public long nextId(RequestOrigin origin) {
        return ++last;
    }

    @Override
    public void exchangeEnded(ExchangeReport exchangeReport, int left) {}

    @Override
    public void purgeRoundEnded(PurgeReport purgeReport) {
        reports.add(purgeReport);
    }

    @Override
    public void versionAltered(Key key) {}
}
