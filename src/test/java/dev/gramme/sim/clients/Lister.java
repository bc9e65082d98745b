package dev.gramme.sim.clients;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.paging.KeyListing;
import dev.gramme.protocol.paging.ListPosition;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.ListedPage;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.queries.NodeReadings;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Workload;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A client that lists one bucket or range of records after the other, page by page, through any node that serves. */
public final class Lister {
    private static final int TIMEOUT_MILLIS = 1_500;
    private static final long GRACE_NANOS = 300 * Timeline.MILLI;
    private static final int MEAN_PAUSE_MILLIS = 200;
    /** A page that fails so often ends the listing. */
    private static final int MAX_ATTEMPTS = 10;

    /** One listing in progress. */
    private record Listing(int number, boolean last, boolean strict, int r, int limit) {}

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final Randomness surveys;

    private boolean finished;
    private @Nullable String gaveUp;

    public Lister(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("lister");
        this.surveys = cluster.random().fork("surveys");
    }

    public void begin() {
        long pauseMillis = cluster.scenario().has(Feature.LISTINGS) && cluster.workload() != Workload.LISTED
                ? 3 * MEAN_PAUSE_MILLIS
                : MEAN_PAUSE_MILLIS;
        timeline.after(random.exponential(pauseMillis * Timeline.MILLI), () -> {
            if (!finished) {
                String bucket = random.chance(0.7) ? Bucket.SIBLINGS : Bucket.LAST_WRITE_WINS;
                Bytes prefix = random.chance(0.2) ? Bytes.utf8("cold1") : Bytes.EMPTY;
                int r = 1 + random.below(cluster.scenario().replicas());
                Listing listing =
                        new Listing(cluster.history().nextListing(), false, random.chance(0.8), r, 1 + random.below(6));
                KeyRange range = cluster.scenario().has(Feature.RECORDS) && (!listsBuckets() || random.chance(0.8))
                        ? someRecords(bucket, random, true)
                        : keys(bucket, prefix, cluster);
                list(listing, range.firstPartition(cluster.partitions()), range, 1);
            }
        });
    }

    /** Whether it lists whole buckets too. That takes a request for each partition. */
    public boolean listsBuckets() {
        return cluster.scenario().has(Feature.LISTINGS) || cluster.workload().equals(Workload.RECORDS);
    }

    /** Returns the keys with this prefix, and their records. */
    public static KeyRange keys(String bucket, Bytes prefix, SimCluster cluster) {
        return new KeyRange(
                bucket, prefix, FullName.FIRST, null, cluster.scenario().has(Feature.RECORDS), false);
    }

    /** Returns a range of the records that {@link SimCluster#key} names. */
    static KeyRange someRecords(String bucket, Randomness random, boolean mayGoBackwards) {
        return KeyRange.ofRecords(
                bucket,
                Bytes.utf8(random.pick(List.of("cold1", "cold2", "hot2"))),
                Bytes.utf8(random.pick(List.of("", "", "1", "23"))),
                random.chance(0.5) ? null : Bytes.utf8(random.pick(List.of("4", "47"))),
                mayGoBackwards && random.chance(0.5));
    }

    /** Begins no other listing from now on. */
    public void finish() {
        finished = true;
    }

    /** Lists both buckets once the cluster has converged. Returns why that failed; null if it did not. */
    public @Nullable String listAll() {
        for (String bucket : new String[] {Bucket.SIBLINGS, Bucket.LAST_WRITE_WINS}) {
            Listing listing = new Listing(cluster.history().nextListing(), true, true, cluster.bucketQuorum(), 3);
            gaveUp = "the listing did not end";
            list(listing, 0, keys(bucket, Bytes.EMPTY, cluster), 1);
            for (int i = 0; i < 240 && gaveUp != null; i++) {
                timeline.runUntil(timeline.nowNanos() + Timeline.SECOND / 4);
            }
            if (gaveUp != null) {
                return gaveUp;
            }
        }
        return null;
    }

    private void list(Listing listing, int partition, KeyRange range, int attempt) {
        boolean isLocal = cluster.sites().areApart() && listing.strict() && listing.number() % 2 == 0;
        List<NodeProcess> nodes =
                isLocal && listing.last() && attempt == MAX_ATTEMPTS ? inSitesWithOwner(partition) : cluster.serving();
        NodeProcess process = nodes.isEmpty() ? null : random.pick(nodes);
        if (process == null) {
            ended(listing, "no node serves");
            return;
        }
        RequestOptions asked = RequestOptions.DEFAULT
                .withQuorum(listing.strict() ? Quorum.STRICT : Quorum.SLOPPY)
                .withR(listing.r())
                .withTimeoutMillis(TIMEOUT_MILLIS);
        RequestOptions options = isLocal ? asked.withQuorum(Quorum.LOCAL) : asked;
        int r = cluster.sites().quorumOf(process.node(), options, listing.r());
        cluster.sites().recordStart(process.node(), options);
        ListCommand.Keys command = new ListCommand.Keys(
                partition, range, listing.limit(), random.chance(range.hasRecords() ? 0.6 : 0.1), options);
        long aheadAtStart = cluster.node(process.node()).clock().aheadMillis();
        long invoked = timeline.nowNanos();
        if (!range.isOfOneKey() && surveys.chance(0.2)) {
            survey(process, command, r, listing.strict());
        } else if (surveys.chance(0.1)) {
            readRestPage(process, command, r, listing.strict());
        }
        new ReplyOrTimeout<ListOutcome>(timeline, TIMEOUT_MILLIS * Timeline.MILLI + GRACE_NANOS, outcome -> {
                    if (outcome instanceof ListOutcome.Keys page) {
                        cluster.history()
                                .add(new ListedPage(
                                        listing.number(),
                                        listing.last(),
                                        partition,
                                        cluster.partitions(),
                                        range,
                                        process.node(),
                                        r,
                                        listing.strict(),
                                        invoked,
                                        timeline.nowNanos(),
                                        page));
                        long aheadAtEnd = cluster.node(process.node()).clock().aheadMillis();
                        for (ListOutcome.Entry entry : page.entries()) {
                            // The checkers of reads judge the values of a page.
                            if (entry.value() != null) {
                                cluster.history()
                                        .add(new Read(
                                                "lister",
                                                Key.of(range.bucket(), entry.name(), cluster.partitions()),
                                                process.node(),
                                                r,
                                                listing.strict(),
                                                invoked,
                                                timeline.nowNanos(),
                                                aheadAtStart,
                                                aheadAtEnd,
                                                entry.value()));
                            }
                        }
                        goOn(listing, partition, range, page.last());
                    } else if (attempt < MAX_ATTEMPTS) {
                        timeline.after(100 * Timeline.MILLI, () -> list(listing, partition, range, attempt + 1));
                    } else {
                        ended(listing, "partition " + partition + " can't be listed: " + outcome);
                    }
                })
                .run(reply -> process.list(command, reply));
    }

    /** If N is less than the number of sites, only these nodes can serve a local quorum. */
    private List<NodeProcess> inSitesWithOwner(int partition) {
        List<NodeId> owners = cluster.rings().settled().owners(partition);
        return cluster.serving().stream()
                .filter(process -> !process.view().sites().near(owners).isEmpty())
                .toList();
    }

    /** A survey counts as a listing of its own, whose pages are checked like all others. */
    private void survey(NodeProcess process, ListCommand.Keys first, int r, boolean strict) {
        BiConsumer<Integer, ListOutcome> record = recorder(process, first.range(), r, strict);
        process.list(new ListCommand.Survey(first, cluster.partitions()), outcome -> {
            if (outcome instanceof ListOutcome.Survey survey) {
                survey.pages().forEach(record);
            }
        });
    }

    /** Reads a page as the REST API does, and records its part of each partition that it claims to cover. */
    private void readRestPage(NodeProcess process, ListCommand.Keys first, int r, boolean strict) {
        KeyRange range = first.range();
        BiConsumer<Integer, ListOutcome> record = recorder(process, range, r, strict);
        ListPosition from = new ListPosition(
                range,
                2 * first.limit(),
                first.values(),
                first.options(),
                first.partition(),
                range.endPartition(cluster.partitions()),
                range);
        KeyListing listing = new KeyListing(timeline::nowNanos, from, Reservation.UNCOUNTED);
        NodeReadings.run(
                listing.read(),
                process,
                timeline,
                page -> {
                    Map<Integer, List<ListOutcome.Entry>> found = page.entries().stream()
                            .collect(Collectors.groupingBy(entry ->
                                    cluster.partitionOf(Key.of(range.bucket(), entry.name(), cluster.partitions()))));
                    int reached = page.position().partition();
                    for (int partition = from.partition(); partition < reached; partition++) {
                        record.accept(partition, new ListOutcome.Keys(found.getOrDefault(partition, List.of()), null));
                    }
                    if (found.containsKey(reached)) {
                        record.accept(
                                reached,
                                new ListOutcome.Keys(
                                        found.get(reached),
                                        found.get(reached).getLast().name()));
                    }
                },
                () -> {});
    }

    /** Returns a function that records pages, by partition, of a listing that begins now. */
    private BiConsumer<Integer, ListOutcome> recorder(NodeProcess process, KeyRange range, int r, boolean strict) {
        long invoked = timeline.nowNanos();
        int number = cluster.history().nextListing();
        return (partition, page) -> cluster.history()
                .add(new ListedPage(
                        number,
                        false,
                        partition,
                        cluster.partitions(),
                        range,
                        process.node(),
                        r,
                        strict,
                        invoked,
                        timeline.nowNanos(),
                        (ListOutcome.Keys) page));
    }

    private void goOn(Listing listing, int partition, KeyRange range, @Nullable FullName last) {
        if (finished && !listing.last()) {
            return;
        }
        if (last != null) {
            list(listing, partition, range.behind(last), 1);
        } else if (partition + 1 < range.endPartition(cluster.partitions())) {
            list(listing, partition + 1, range.from(FullName.FIRST), 1);
        } else {
            ended(listing, null);
        }
    }

    private void ended(Listing listing, @Nullable String why) {
        if (listing.last()) {
            gaveUp = why;
        } else {
            if (why == null) {
                cluster.reached(RareCase.BUCKET_LISTED);
            }
            begin();
        }
    }
}
