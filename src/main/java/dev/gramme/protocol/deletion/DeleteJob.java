package dev.gramme.protocol.deletion;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.client.InternalClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries out one {@link BackgroundDelete} at this node. The progress is stored in a job status, so that another node
 * can take over. Two chains of callbacks run side by side. One lists a page of hints or keys, deletes the versions from
 * before the delete began, and goes on with the next page, partition by partition. The other {@linkplain #save saves}
 * the progress regularly, and stops the job if the stored status overrides it, because the delete was cancelled or
 * another node has taken over.
 */
final class DeleteJob {
    /**
     * Tombstones are dated this long before the delete began, so that under last-write-wins they lose against later
     * writes. A coordinator normally moves the time of a put past the versions that it holds, but not if the put is
     * this old: see {@code VersionMinter}.
     */
    private static final long LATE_MILLIS = 1_000;

    /**
     * The oldest date of a tombstone. Backups rely on dates that are accurate to the hour, clocks included ({@link
     * dev.gramme.model.version.PurgeFence}).
     */
    private static final long MAX_AGE_MILLIS = TimeUnit.MINUTES.toMillis(30);

    private static final int UNKNOWN = -1;
    private static final int NONE = Integer.MAX_VALUE;

    private final NodeId self;
    private final int partitions;
    private final DeletionSettings settings;
    private final InternalClient client;
    private final DeleteJobStore jobStore;
    private final BackgroundBudget budget;
    /** The progress so far. Both chains replace it, and the stored status lags behind it until the next save. */
    private BackgroundDelete delete;

    /** How many owners the listing of the current partition must read; unknown until its hints are deleted. */
    private int owners = UNKNOWN;

    private @Nullable Key lastHinted;

    /** The most owners that any page of the current partition's hints has asked for. */
    private int ownersForHints;

    /** The first partition whose hints could not be listed. */
    private int firstUnsure = NONE;

    /** Whether the job has returned to that partition, and now waits for the members that it needs. */
    private boolean isRepeating;

    private int inFlight;
    /** Why a delete of the current page has failed; empty if none has. */
    private String failure = "";
    /**
     * Whether deleting has started, which it does after the first successful save. Until then the delete may turn out
     * to be cancelled, or to run elsewhere.
     */
    private boolean isDeleting;

    private boolean isStopped;

    /** @param partitions Q, the number of partitions of the ring */
    DeleteJob(
            NodeId self,
            int partitions,
            DeletionSettings settings,
            InternalClient client,
            DeleteJobStore jobStore,
            BackgroundBudget budget,
            BackgroundDelete delete) {
        this.self = self;
        this.partitions = partitions;
        this.settings = settings;
        this.client = client;
        this.jobStore = jobStore;
        this.budget = budget;
        this.delete = delete;
    }

    BackgroundDelete delete() {
        return delete;
    }

    boolean isStopped() {
        return isStopped;
    }

    void stop() {
        isStopped = true;
    }

    private void listNext(Now now) {
        if (isStopped || delete.isOver()) {
            return;
        }
        if (!budget.isOpen(now.nanos())) {
            client.after(BackgroundBudget.RETRY_MILLIS, this::listNext);
            return;
        }
        if (owners == UNKNOWN) {
            client.list(new ListCommand.Hinted(delete.partition(), delete.range(), lastHinted), this::listedHints);
            return;
        }
        int keys = budget.sliceBytes(settings.keysAtOnce() * BackgroundBudget.KEY_COST_BYTES)
                / BackgroundBudget.KEY_COST_BYTES;
        RequestOptions strict = RequestOptions.STRICT.withTimeoutMillis(settings.requestMillis());
        client.list(
                new ListCommand.Keys(
                        delete.partition(), delete.left(), Math.max(1, keys), /* values= */ true, strict.withR(owners)),
                this::listed);
    }

    private void listedHints(ListOutcome outcome, Now now) {
        if (outcome instanceof ListOutcome.Hinted page) {
            deleteAll(page.entries(), now, at -> {
                // Other members may be silent for each page.
                ownersForHints = lastHinted == null ? page.owners() : Math.max(ownersForHints, page.owners());
                lastHinted = page.last();
                owners = lastHinted == null ? ownersForHints : UNKNOWN;
                listNext(at);
            });
        } else if (isRepeating) {
            listed(outcome, now);
        } else {
            // Too many members are absent to be sure of this partition. Delete what can be found, and come back.
            firstUnsure = Math.min(firstUnsure, delete.partition());
            lastHinted = null;
            owners = 0;
            listNext(now);
        }
    }

    private void listed(ListOutcome outcome, Now now) {
        switch (outcome) {
            case ListOutcome.Keys page -> deleteAll(page.entries(), now, at -> goOnBehind(page.last(), at));
            case ListOutcome.Failed failed -> tryAgain(failed.detail());
            case ListOutcome.Buckets other -> throw new IllegalStateException("not a page of keys: " + other);
            case ListOutcome.Survey other -> throw new IllegalStateException("not a page of keys: " + other);
            case ListOutcome.Hinted other -> throw new IllegalStateException("not a page of keys: " + other);
            case ListOutcome.DueTables other -> throw new IllegalStateException("not a page of keys: " + other);
            case ListOutcome.Dots other -> throw new IllegalStateException("not a page of keys: " + other);
        }
    }

    /** @param next runs once all deletes have succeeded */
    private void deleteAll(List<ListOutcome.Entry> entries, Now now, Consumer<Now> next) {
        if (isStopped) {
            return;
        }
        List<PutCommand> deletes = new ArrayList<>(entries.size());
        long bytes = BackgroundBudget.KEY_COST_BYTES;
        for (ListOutcome.Entry entry : entries) {
            GetOutcome.Read found = entry.value();
            PutCommand command = found == null ? null : deleteOf(entry.name(), found, now);
            if (found != null && command != null) {
                deletes.add(command);
                bytes += BackgroundBudget.KEY_COST_BYTES + StateCodec.sizeHint(found.versions());
            }
        }
        budget.used(bytes, now.nanos());
        inFlight = deletes.size();
        failure = "";
        deletes.forEach(command -> client.put(command, (outcome, at) -> deleted(outcome, next, at)));
        if (deletes.isEmpty()) {
            next.accept(now);
        }
    }

    /** Returns the delete of all versions from before the beginning; null if the key has no value of that time. */
    private @Nullable PutCommand deleteOf(FullName name, GetOutcome.Read found, Now now) {
        VersionSet versions = found.versions();
        // A delete that empties a deleted table removes every version. Such a table has no later writes to spare, but a
        // wrong clock can make an earlier write look like one.
        List<Version> earlier = TableBuckets.isIdOfEmptying(delete.id())
                ? versions.siblings()
                : versions.siblings().stream().filter(delete.began()::isAfter).toList();
        if (earlier.stream().allMatch(version -> version.content().tombstone())) {
            return null;
        }
        // The key's whole context also covers versions that were replaced, and that a stale replica may still hold. But
        // it would cover later siblings too, so if there are any, only the earlier ones are named.
        boolean isAll = earlier.size() == versions.siblings().size();
        CausalContext seen = isAll ? versions.context() : DeleteJobStore.contextOf(earlier);
        // Every node that repeats this delete computes the same idempotency key.
        Bytes idempotencyKey = DeleteJobStore.idempotencyKey(delete.id(), Bytes.EMPTY, seen);
        RequestOptions options = RequestOptions.DEFAULT
                .withTimeoutMillis(settings.requestMillis())
                .withPreferred(found.fastest());
        PutCommand command = new PutCommand(
                        Key.of(delete.range().bucket(), name, partitions),
                        seen,
                        DeleteJobStore.latestTime(earlier),
                        Content.delete().withIdempotencyKey(idempotencyKey),
                        options)
                .withRequestTime(HybridLogicalClock.firstOf(dateOfTombstones(now)), /* expiresMillis= */ 0);
        // A change of a document must know what it replaces, so its delete carries the state that was read.
        boolean isDocument = found.replicaState().siblings().stream()
                .anyMatch(version -> version.content().isOfDocument());
        return isDocument ? command.withFound(found) : command;
    }

    /**
     * Returns a time just before the delete began, but at most {@link #MAX_AGE_MILLIS} ago. Under last-write-wins, a
     * tombstone with the present time would beat a later write that the listing has not found.
     */
    private long dateOfTombstones(Now now) {
        return Math.max(delete.began().wallMillis() - LATE_MILLIS, now.confirmedMillis() - MAX_AGE_MILLIS);
    }

    private void deleted(PutOutcome outcome, Consumer<Now> next, Now now) {
        switch (outcome) {
            case PutOutcome.Written written -> delete = delete.withOneMore();
            // A key of a strong bucket was written since it was listed, so it is spared.
            case PutOutcome.Failed failed when failed.failure() == Failure.CONDITION_FAILED -> {}
            case PutOutcome.Failed failed -> failure = failed.detail();
            case PutOutcome.Indeterminate unknown ->
                failure = "only " + unknown.acks() + " of " + unknown.needed() + " nodes have confirmed a delete";
        }
        inFlight--;
        if (inFlight > 0 || isStopped) {
            return;
        }
        if (failure.isEmpty()) {
            next.accept(now);
        } else {
            tryAgain(failure);
        }
    }

    /** @param last the last key that is done; null at the end of the partition */
    private void goOnBehind(@Nullable FullName last, Now now) {
        delete = last == null ? delete.in(delete.partition() + 1) : delete.behind(last);
        owners = last == null ? UNKNOWN : owners;
        if (delete.partition() == delete.range().endPartition(partitions)) {
            isRepeating = firstUnsure != NONE;
            delete = isRepeating ? delete.in(firstUnsure) : delete.over(BackgroundDelete.State.DONE);
            firstUnsure = NONE;
        }
        listNext(now);
    }

    /** Lists the same keys again after a while, without those that were deleted. */
    private void tryAgain(String problem) {
        delete = delete.waitingBecause(problem);
        // The owners that have answered before may be gone by then.
        owners = UNKNOWN;
        client.after(settings.retryMillis(), this::listNext);
    }

    /** Saves the status, now and from now on, and begins to delete unless another status takes precedence. */
    void save(Now now) {
        if (isStopped) {
            return;
        }
        jobStore.read(
                (entries, at) -> {
                    DeleteJobStore.Entry known = entries.get(delete.id());
                    if (known != null && known.delete().overrides(delete)) {
                        delete = known.delete();
                        stop();
                    } else {
                        saveUnlessOver(known == null ? List.of() : List.of(known));
                    }
                },
                failed -> saveLater());
    }

    /**
     * Saves the status, unless the delete has ended elsewhere. Its lasting status shows that.
     *
     * @param known the stored status that the new one replaces; empty if there is none
     */
    private void saveUnlessOver(List<DeleteJobStore.Entry> known) {
        jobStore.readLasting(
                delete.id(),
                (over, at) -> {
                    if (over != null) {
                        // The delete has ended elsewhere, but the list of statuses no longer shows that, or not yet.
                        // Stop, and put the final status into the list. If this write fails, a later job repeats it.
                        delete = over.savedBy(self);
                        stop();
                        jobStore.write(delete, known, (outcome, later) -> {});
                    } else if (!isStopped) {
                        save(known);
                    }
                },
                failed -> saveLater());
    }

    private void save(List<DeleteJobStore.Entry> known) {
        delete = delete.savedBy(self);
        if (delete.isOver()) {
            jobStore.writeOver(delete, known, (outcome, now) -> {
                if (outcome instanceof PutOutcome.Written) {
                    stop();
                } else {
                    saveLater();
                }
            });
            return;
        }
        // A node that takes over must not skip the partitions to which this one would return.
        BackgroundDelete saved =
                firstUnsure == NONE ? delete : delete.in(firstUnsure).waitingBecause(delete.problem());
        jobStore.write(saved, known, (outcome, now) -> {
            if (outcome instanceof PutOutcome.Written && !isDeleting) {
                isDeleting = true;
                listNext(now);
            }
            saveLater();
        });
    }

    private void saveLater() {
        client.after(settings.saveMillis(), this::save);
    }
}
