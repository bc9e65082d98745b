package dev.gramme.protocol.erasure;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.PolledPage;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all states of one partition, or its pages of streams, notes their {@linkplain KeyRemains remains}, and in the
 * step {@link ErasureStep#FORGET} gets rid of those that it can. Whether that has worked is left to the audit. Not
 * thread-safe.
 */
final class RemainsScan {
    private static final int PAGE_BYTES = 1 << 20;
    private static final int STREAM_PAGES = 8;
    private static final int MAX_COMMANDS = 16;
    private static final int RETRY_MILLIS = 1_000;

    /**
     * The findings of another thread in a page.
     *
     * @param last null at the end
     */
    private record Found(
            List<Hold> remains,
            List<Key> toForget,
            List<PutCommand> commands,
            @Nullable Key last,
            long bytes) {}

    final int partition;
    private final LoopErasure.Parts parts;
    private final ErasureTask task;
    private final List<WriteId> writes;
    private final PolledPage<Found> page = new PolledPage<>(BackgroundWork.EXPIRY);
    private final Backoff backoff = new Backoff(RETRY_MILLIS, RETRY_MILLIS);
    private final Queue<PutCommand> commands = new ArrayDeque<>();
    private List<Hold> remains = List.of();
    private @Nullable Key last;

    /** Records are read after the other keys, in the order in which they are stored. */
    private boolean isAtRecords;

    private boolean isAtEnd;
    private boolean isReading;
    private boolean hadWork;
    private int unanswered;

    /** @param writes gets the ids of this scan's writes until they end */
    RemainsScan(LoopErasure.Parts parts, int partition, ErasureTask task, List<WriteId> writes) {
        this.parts = parts;
        this.partition = partition;
        this.task = task;
        this.writes = writes;
    }

    List<Hold> remains() {
        return remains;
    }

    boolean hadWork() {
        return hadWork;
    }

    boolean isOver() {
        return isAtEnd && isIdle();
    }

    private boolean isIdle() {
        return commands.isEmpty() && unanswered == 0;
    }

    void advance(EventContext event) {
        if (isAtEnd
                || !isIdle()
                || !backoff.isDue(event.nanos())
                || !(isReading || parts.budget().isOpen(event.nanos()))) {
            return;
        }
        isReading = true;
        KeyRemains search = new KeyRemains(event.cluster(), task.beganMillis(), parts.purgeAgeMillis());
        Key after = last;
        boolean readsRecords = isAtRecords;
        int maxBytes = parts.budget().sliceBytes(PAGE_BYTES);
        Supplier<Found> read = task.step().readsOnlyPages()
                ? () -> readStreamPages(search, after)
                : () -> read(search, readsRecords, after, maxBytes);
        try {
            if (page.poll(partition, read, event) instanceof Found found) {
                isReading = false;
                parts.budget().used(found.bytes, event.nanos());
                take(found, search, event);
            }
        } catch (UnreadableException alreadyReported) {
            isReading = false;
            backoff.failed(event.nanos());
        }
    }

    /** Runs on another thread. */
    private Found read(KeyRemains search, boolean readsRecords, @Nullable Key after, int maxBytes) {
        ReplicaStore.Page read = readsRecords
                ? parts.store()
                        .scanRecords(partition, search.cluster().view().ring().partitions(), after, maxBytes)
                : parts.store().scanPlain(partition, after, maxBytes);
        Key end = read.complete() ? null : read.entries().getLast().key();
        return search(search, read.entries(), readsRecords, end);
    }

    /** Runs on another thread. A page that has just moved has not expired, so a listing shows it. */
    private Found readStreamPages(KeyRemains search, @Nullable Key after) {
        KeyRange all = KeyRange.all(ChangeStream.PAGES);
        KeyRange left = after == null ? all : all.behind(after.fullName());
        KeyPage listed = parts.store().list(partition, left, STREAM_PAGES, /* withStates= */ false, task.beganMillis());
        List<ReplicaStore.Entry> entries = listed.keys().stream()
                .map(each -> new Key(ChangeStream.PAGES, each.name().key()))
                .map(key -> new ReplicaStore.Entry(key, parts.store().readUncached(partition, key)))
                .toList();
        Key end = listed.last() instanceof FullName name ? new Key(ChangeStream.PAGES, name.key()) : null;
        return search(search, entries, /* readsRecords= */ false, end);
    }

    private Found search(KeyRemains search, List<ReplicaStore.Entry> entries, boolean readsRecords, @Nullable Key end) {
        List<Hold> holds = new ArrayList<>();
        List<Key> toForget = new ArrayList<>();
        List<PutCommand> due = new ArrayList<>();
        long bytes = 0;
        for (ReplicaStore.Entry entry : entries) {
            bytes += entry.key().sizeBytes() + StateCodec.sizeHint(entry.state());
            if (entry.key().isRecord() != readsRecords) {
                continue;
            }
            try {
                List<Hold> ofKey = search.in(entry.key(), entry.state());
                holds.addAll(ofKey);
                if (!ofKey.isEmpty() && task.step() == ErasureStep.FORGET) {
                    if (!search.forgotten(entry.key(), entry.state()).equals(entry.state())) {
                        toForget.add(entry.key());
                    }
                    Optional.ofNullable(search.command(entry.key(), entry.state()))
                            .ifPresent(due::add);
                }
            } catch (MalformedException | IllegalArgumentException undecodable) {
                // Its readers report such a value. It must not stop the node, nor pass for free of remains.
                holds.add(new Hold(
                        Hold.Cause.REMOVED_FIELDS, entry.key().bucket(), /* sinceMillis= */ 0, /* untilMillis= */ 0));
            }
        }
        return new Found(Hold.combine(holds.stream()), toForget, due, end, bytes);
    }

    private void take(Found found, KeyRemains search, EventContext event) {
        forget(found.toForget, search, event.out());
        if (parts.self().equals(event.cluster().view().firstDeletingOwner(partition))) {
            commands.addAll(found.commands);
        }
        hadWork |= !found.toForget.isEmpty() || !found.commands.isEmpty();
        remains = Hold.combine(Stream.concat(remains.stream(), found.remains.stream()));
        last = found.last;
        isAtEnd = last == null && (isAtRecords || task.step().readsOnlyPages());
        isAtRecords |= last == null;
    }

    /** The keys may have been written or purged during the read, so this begins with their current states. */
    private void forget(List<Key> keys, KeyRemains search, Effects out) {
        List<Mutation> mutations = new ArrayList<>();
        for (Key key : parts.store().takesDeletes() ? keys : List.<Key>of()) {
            VersionSet state = parts.store().read(partition, key);
            VersionSet forgotten = search.forgotten(key, state);
            if (!forgotten.equals(state)) {
                mutations.add(new Mutation.SetState(partition, key, forgotten));
            }
        }
        if (!mutations.isEmpty()) {
            WriteId writeId = out.persist(mutations);
            writes.add(writeId);
            unanswered++;
            out.await(writeId, (ended, at) -> {
                writes.remove(writeId);
                unanswered--;
            });
        }
    }

    void sendCommands(EventContext event) {
        while (!commands.isEmpty() && unanswered < MAX_COMMANDS) {
            unanswered++;
            parts.writer().put(outcome -> unanswered--, commands.remove(), event);
        }
    }
}
