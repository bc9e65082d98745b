package dev.gramme.http.listing;

import dev.gramme.http.ProblemReply;
import dev.gramme.model.request.BucketPage.BucketSize;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.protocol.index.Entries;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects one page of the list of buckets, with their estimated sizes. Any partition may hold keys of any bucket, so
 * it surveys all partitions, asks singly where that leaves something out, and adds up the answers.
 * An instance serves one call of {@link #read}.
 */
public final class BucketListing {
    private static final int MAX_BUCKETS = 1_000;
    /** Few, because a partition handles one request at a time, so clients' reads and writes wait behind these. */
    private static final int MAX_PARTITIONS_AT_ONCE = 4;

    private static final int PARTITIONS_PER_SURVEY = 256;

    private final RequestCoordinator coordinator;
    private final TreeMap<String, BucketSize> sizes = new TreeMap<>();
    private final ArrayDeque<ListCommand.Buckets> toAsk = new ArrayDeque<>();
    private final int partitions;
    private final String after;
    private int surveyEnd;
    private boolean isCut;

    /**
     * @param partitions the number of partitions of the ring
     * @param withProperties buckets that are listed even while they are empty
     * @param after the last bucket of the previous page; empty for the first page
     */
    public BucketListing(RequestCoordinator coordinator, int partitions, Set<String> withProperties, String after) {
        this.coordinator = coordinator;
        // The first page begins after the hidden buckets, which hold the store's own data and sort first.
        this.after = after.isEmpty() ? Entries.AFTER_HIDDEN : after;
        this.partitions = partitions;
        withProperties.stream()
                .filter(bucket -> bucket.compareTo(after) > 0)
                .forEach(bucket -> add(new BucketSize(bucket, 0, 0)));
    }

    public TreeMap<String, BucketSize> sizes() {
        return sizes;
    }

    /** Whether other buckets follow. */
    public boolean isCut() {
        return isCut;
    }

    public Uni<BucketListing> read() {
        if (toAsk.isEmpty()) {
            return surveyEnd < partitions
                    ? survey().chain(this::read)
                    : Uni.createFrom().item(this);
        }
        List<ListCommand.Buckets> commands = new ArrayList<>();
        List<Uni<ListOutcome>> asked = new ArrayList<>();
        while (!toAsk.isEmpty() && asked.size() < MAX_PARTITIONS_AT_ONCE) {
            ListCommand.Buckets command = toAsk.remove();
            commands.add(command);
            asked.add(coordinator.list(command));
        }
        return Uni.join().all(asked).andFailFast().chain(outcomes -> {
            for (int i = 0; i < outcomes.size(); i++) {
                take(commands.get(i), outcomes.get(i));
            }
            return read();
        });
    }

    private Uni<?> survey() {
        int first = surveyEnd;
        surveyEnd = Math.min(partitions, first + PARTITIONS_PER_SURVEY);
        return coordinator
                .list(new ListCommand.Survey(firstPageOf(first), surveyEnd))
                .invoke(outcome -> {
                    for (int partition = first; partition < surveyEnd; partition++) {
                        if (outcome instanceof ListOutcome.Survey found
                                && found.pages().get(partition) instanceof ListOutcome page) {
                            take(firstPageOf(partition), page);
                        } else {
                            toAsk.add(firstPageOf(partition));
                        }
                    }
                });
    }

    private ListCommand.Buckets firstPageOf(int partition) {
        return new ListCommand.Buckets(partition, after, RequestOptions.DEFAULT);
    }

    private void take(ListCommand.Buckets command, ListOutcome outcome) {
        switch (outcome) {
            case ListOutcome.Buckets found -> {
                List<BucketSize> buckets = found.page().buckets();
                // Buckets with 0 keys are listed too: the count is an estimate, whose sample may hold only tombstones.
                buckets.forEach(this::add);
                // Asks the partition again if it has more buckets, unless those would lie beyond a page that is full.
                boolean isMoreWanted = !found.page().complete()
                        && (!isCut || buckets.getLast().bucket().compareTo(sizes.lastKey()) < 0);
                if (isMoreWanted) {
                    toAsk.add(new ListCommand.Buckets(
                            command.partition(), buckets.getLast().bucket(), command.options()));
                }
            }
            case ListOutcome.Failed failed ->
                throw ProblemReply.of(failed.failure(), failed.detail()).toException();
            case ListOutcome.Keys other -> throw new IllegalStateException("not a page of buckets: " + other);
            case ListOutcome.Survey other -> throw new IllegalStateException("not a page of buckets: " + other);
            case ListOutcome.Hinted other -> throw new IllegalStateException("not a page of buckets: " + other);
            case ListOutcome.DueTables other -> throw new IllegalStateException("not a page of buckets: " + other);
            case ListOutcome.Dots other -> throw new IllegalStateException("not a page of buckets: " + other);
        }
    }

    private void add(BucketSize size) {
        if (isCut && size.bucket().compareTo(sizes.lastKey()) > 0) {
            return;
        }
        sizes.merge(
                size.bucket(), size, (a, b) -> new BucketSize(a.bucket(), a.keys() + b.keys(), a.bytes() + b.bytes()));
        if (sizes.size() > MAX_BUCKETS) {
            sizes.pollLastEntry();
            isCut = true;
        }
    }
}
