package dev.gramme.protocol.deletion;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.LocalClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The entry point for background deletes. It begins them with a {@link DeleteJob} at this node, and shows and cancels
 * those of all nodes through their job statuses ({@link DeleteJobStore}). It also reads those statuses regularly, and
 * takes over a delete whose status has stopped changing. Not thread-safe.
 */
public final class BackgroundDeletes {
    /** The key whose siblings are the {@linkplain DeleteJobStore statuses}. */
    public static final Key STATUSES = Key.of(BackgroundDelete.JOBS_BUCKET, "records");

    /** The most deletes that can run in the cluster at the same time. */
    static final int MAX_RUNNING = 16;
    /** The number of finished deletes that are remembered. */
    static final int MAX_OVER = 32;

    private static final Comparator<BackgroundDelete> NEWEST_FIRST = Comparator.comparingLong(
                    (BackgroundDelete delete) -> delete.began().wallMillis())
            .reversed();

    /** A running delete of another node. Its status has had this revision since then. */
    private record Watched(long revision, long sinceNanos) {}

    /** The ids of the deletes whose first statuses this node is writing. They count against {@link #MAX_RUNNING}. */
    private final Set<String> beginning = new TreeSet<>();

    private final NodeId self;
    private final int partitions;
    private final DeletionSettings settings;
    private final InternalClient client;
    private final BackgroundBudget budget;
    private final DeleteJobStore jobStore;
    private final SortedMap<String, DeleteJob> activeJobs = new TreeMap<>();
    private final SortedMap<String, Watched> watched = new TreeMap<>();

    /** @param partitions Q, the number of partitions of the ring */
    public BackgroundDeletes(
            NodeId self, int partitions, DeletionSettings settings, LocalClient client, BackgroundBudget budget) {
        this.self = self;
        this.partitions = partitions;
        this.settings = settings;
        this.client = new InternalClient(client);
        this.budget = budget;
        this.jobStore = new DeleteJobStore(this.client, settings.requestMillis());
    }

    /** Begins to look for deletes that this node must carry on. */
    public void start() {
        client.after(settings.retryMillis(), this::checkStatuses);
    }

    private void checkStatuses(Now now) {
        jobStore.read(
                (entries, at) -> {
                    watched.keySet().retainAll(entries.keySet());
                    activeJobs.values().removeIf(DeleteJob::isStopped);
                    entries.values().forEach(entry -> takeOverIfAbandoned(entry, at));
                    client.after(settings.lookMillis(), this::checkStatuses);
                },
                // The node has only just started, or is cut off.
                failed -> client.after(settings.retryMillis(), this::checkStatuses));
    }

    private void takeOverIfAbandoned(DeleteJobStore.Entry entry, Now now) {
        BackgroundDelete delete = entry.delete();
        if (delete.isOver()) {
            if (entry.versions().size() > 1) {
                // One node has saved its progress while another ended the delete, so the delete has several statuses.
                // Replace them with the final one.
                jobStore.write(delete.savedBy(self), List.of(entry), (outcome, at) -> {});
            }
        } else if (!activeJobs.containsKey(delete.id())) {
            Watched before = watched.get(delete.id());
            if (before == null || before.revision() != delete.revision()) {
                before = new Watched(delete.revision(), now.nanos());
                watched.put(delete.id(), before);
            }
            // If the status names this node although it has no job, the node has restarted, and resumes the delete at
            // once. The delete of another node is taken over only when its status has stopped changing.
            boolean isOwn = delete.node().equals(self);
            if (isOwn || now.nanos() - before.sinceNanos() >= settings.takeOverMillis() * 1_000_000L) {
                run(delete, now);
            }
        }
    }

    private void run(BackgroundDelete delete, Now now) {
        watched.remove(delete.id());
        DeleteJob before = activeJobs.get(delete.id());
        if (before != null && !before.isStopped()) {
            // The periodic check has found this node's first status, and started a job, before the write of that status
            // was acknowledged. Don't start a second job.
            return;
        }
        DeleteJob job = new DeleteJob(self, partitions, settings, client, jobStore, budget, delete);
        activeJobs.put(delete.id(), job);
        job.save(now);
    }

    /** Begins a delete, unless there is one with this id already. */
    public void begin(String id, KeyRange range, Consumer<DeleteAnswer> then) {
        withStatuses(then, entries -> {
            DeleteJobStore.Entry known = entries.get(id);
            int running = countOthersRunning(id, entries);
            if (known != null) {
                then.accept(repeated(latest(known), range));
            } else if (running >= MAX_RUNNING) {
                String detail = running + " background deletes are running, which is the limit:"
                        + " wait until one is done, or cancel one";
                then.accept(new DeleteAnswer.Failed(Failure.OVERLOADED, detail, /* isMaybeDone= */ false));
            } else {
                beginning.add(id);
                beginUnlessOver(id, range, forgotten(entries), then.andThen(answer -> beginning.remove(id)));
            }
        });
    }

    private int countOthersRunning(String id, SortedMap<String, DeleteJobStore.Entry> entries) {
        // Other requests may have begun deletes since the statuses were read.
        Set<String> ids = new TreeSet<>(beginning);
        activeJobs.forEach((other, job) -> {
            if (!job.isStopped() && !entries.containsKey(other)) {
                ids.add(other);
            }
        });
        entries.forEach((other, entry) -> {
            if (!entry.delete().isOver()) {
                ids.add(other);
            }
        });
        ids.remove(id);
        return ids.size();
    }

    /** Returns the progress of this node's own job, unless the stored status overrides it, as after a cancellation. */
    private BackgroundDelete latest(DeleteJobStore.Entry known) {
        DeleteJob own = activeJobs.get(known.delete().id());
        return own == null || own.isStopped() || known.delete().overrides(own.delete()) ? known.delete() : own.delete();
    }

    /**
     * Answers a request whose id is known: with that delete if it is for the same keys, and otherwise with a refusal.
     */
    private static DeleteAnswer repeated(BackgroundDelete known, KeyRange range) {
        KeyRange before = known.range();
        // Ranges of many keys are compared by bucket and prefix only. The bucket may have got sort keys since the first
        // request, which changes the rest of the range.
        boolean isSame = range.isOfOneKey() || before.isOfOneKey()
                ? before.equals(range)
                : before.bucket().equals(range.bucket()) && before.prefix().equals(range.prefix());
        return isSame
                ? new DeleteAnswer.Found(known)
                : new DeleteAnswer.Failed(
                        Failure.IDEMPOTENCY_KEY_REUSED,
                        "the idempotency key was used for another delete",
                        /* isMaybeDone= */ false);
    }

    /** Returns the oldest deletes that are over, so that the new one can take their place. */
    private static List<DeleteJobStore.Entry> forgotten(SortedMap<String, DeleteJobStore.Entry> entries) {
        List<DeleteJobStore.Entry> over = new ArrayList<>(entries.values());
        over.removeIf(entry -> !entry.delete().isOver());
        over.sort(Comparator.comparing(DeleteJobStore.Entry::delete, NEWEST_FIRST));
        return over.subList(Math.min(over.size(), MAX_OVER), over.size());
    }

    /**
     * Begins the delete, unless its lasting status, which outlives its entry in {@link #STATUSES}, shows that it is
     * over.
     */
    private void beginUnlessOver(
            String id, KeyRange range, List<DeleteJobStore.Entry> replaced, Consumer<DeleteAnswer> then) {
        jobStore.readLasting(
                id,
                (over, now) -> {
                    if (over == null) {
                        begin(id, range, replaced, then);
                    } else {
                        then.accept(repeated(over, range));
                    }
                },
                failed -> then.accept(refused(failed)));
    }

    private void begin(String id, KeyRange range, List<DeleteJobStore.Entry> replaced, Consumer<DeleteAnswer> then) {
        client.list(new ListCommand.Dots(/* partition= */ 0), (outcome, now) -> {
            switch (outcome) {
                // The cutoff's time decides for the versions of unknown actors. A clock that is far ahead would make
                // the delete remove later writes, so the members must have confirmed this one.
                case ListOutcome.Dots dots
                when !now.isConfirmed() ->
                    then.accept(
                            new DeleteAnswer.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED, /* isMaybeDone= */ false));
                case ListOutcome.Dots dots
                when dots.isComplete() -> {
                    DeleteCutoff began = new DeleteCutoff(dots.last(), now.wallMillis());
                    save(BackgroundDelete.begun(id, began, self, range, partitions), replaced, then);
                }
                // A member has not answered, so times decide about its writes. The cutoff must be more than the skew
                // away from both the request and the answer, as in Spanner's commit wait (Corbett et al. 2012, 4.1.2).
                case ListOutcome.Dots dots -> {
                    DeleteCutoff began = new DeleteCutoff(dots.last(), now.wallMillis() + DeleteCutoff.SKEW_MILLIS);
                    BackgroundDelete delete = BackgroundDelete.begun(id, began, self, range, partitions);
                    client.after(2 * DeleteCutoff.SKEW_MILLIS, later -> save(delete, replaced, then));
                }
                case ListOutcome.Failed failed ->
                    then.accept(new DeleteAnswer.Failed(failed.failure(), failed.detail(), /* isMaybeDone= */ false));
                case ListOutcome.Keys other -> throw new IllegalStateException("not the last dots: " + other);
                case ListOutcome.Buckets other -> throw new IllegalStateException("not the last dots: " + other);
                case ListOutcome.Survey other -> throw new IllegalStateException("not the last dots: " + other);
                case ListOutcome.Hinted other -> throw new IllegalStateException("not the last dots: " + other);
                case ListOutcome.DueTables other -> throw new IllegalStateException("not the last dots: " + other);
            }
        });
    }

    private void save(BackgroundDelete delete, List<DeleteJobStore.Entry> replaced, Consumer<DeleteAnswer> then) {
        jobStore.write(delete, replaced, (outcome, now) -> {
            if (outcome instanceof PutOutcome.Written) {
                run(delete, now);
            }
            then.accept(answer(delete, outcome));
        });
    }

    private static DeleteAnswer answer(BackgroundDelete delete, PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written written -> new DeleteAnswer.Found(delete);
            case PutOutcome.Failed failed ->
                new DeleteAnswer.Failed(failed.failure(), failed.detail(), /* isMaybeDone= */ false);
            case PutOutcome.Indeterminate unknown ->
                new DeleteAnswer.Failed(Failure.UNAVAILABLE, unknown.detail(), /* isMaybeDone= */ true);
        };
    }

    private static DeleteAnswer refused(GetOutcome.Failed failed) {
        return new DeleteAnswer.Failed(failed.failure(), failed.detail(), /* isMaybeDone= */ false);
    }

    /** Reads the statuses for {@code action}, or tells {@code then} why they can't be read. */
    private void withStatuses(Consumer<DeleteAnswer> then, Consumer<SortedMap<String, DeleteJobStore.Entry>> action) {
        jobStore.read((entries, now) -> action.accept(entries), failed -> then.accept(refused(failed)));
    }

    /** Returns the deletes that this node is carrying out. */
    public List<BackgroundDelete> running() {
        return activeJobs.values().stream()
                .filter(job -> !job.isStopped())
                .map(DeleteJob::delete)
                .toList();
    }

    /** Tells how far a delete has got. */
    public void find(String id, Consumer<DeleteAnswer> then) {
        withStatuses(then, entries -> {
            DeleteJobStore.Entry known = entries.get(id);
            then.accept(known == null ? new DeleteAnswer.Unknown() : new DeleteAnswer.Found(latest(known)));
        });
    }

    /** Finds the deletes of a bucket. */
    public void findAll(String bucket, Consumer<DeleteAnswer> then) {
        withStatuses(
                then,
                entries -> then.accept(new DeleteAnswer.All(entries.values().stream()
                        .map(this::latest)
                        .filter(delete -> delete.range().bucket().equals(bucket))
                        .sorted(NEWEST_FIRST)
                        .toList())));
    }

    /** Ends a delete. If another node carries it out, that one stops when it saves its status next. */
    public void cancel(String id, Consumer<DeleteAnswer> then) {
        withStatuses(then, entries -> {
            DeleteJobStore.Entry known = entries.get(id);
            DeleteJob own = activeJobs.get(id);
            if (known == null) {
                then.accept(new DeleteAnswer.Unknown());
                return;
            }
            BackgroundDelete last = latest(known);
            if (last.isOver()) {
                then.accept(new DeleteAnswer.Found(last));
                return;
            }
            if (own != null) {
                own.stop();
            }
            BackgroundDelete cancelled =
                    last.over(BackgroundDelete.State.CANCELLED).savedBy(self);
            jobStore.writeOver(cancelled, List.of(known), (outcome, at) -> then.accept(answer(cancelled, outcome)));
        });
    }
}
