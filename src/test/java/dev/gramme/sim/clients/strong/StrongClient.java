package dev.gramme.sim.clients.strong;

import dev.gramme.client.Attempts;
import dev.gramme.client.WriteDates;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.sim.checks.MajoritiesAreServed;
import dev.gramme.sim.clients.HedgedWrite;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.StrongOperation;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Workload;
import io.vertx.core.json.JsonObject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.PUT;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client of a strong bucket. It reads, creates, replaces, patches and deletes a few keys, mostly with conditions. If
 * an answer leaves the result open, or gets lost, it sends the same request to another node.
 */
public final class StrongClient {
    private static final int MAX_ATTEMPTS = 4;
    private static final double LOST_ANSWER_SHARE = 0.15;
    private static final int MOST_NAMES = 4;

    /** Makes a value large enough for deltas. */
    private static final String PADDING = ",\"padding\":\"" + "x".repeat(4_200) + '"';

    /** Makes a value too large for an offer. */
    private static final String LARGE_PADDING = ",\"padding\":\"" + "x".repeat(66_000) + '"';

    private static final int LONG_TIMEOUT_MILLIS = 2_000;
    /** The pause before an attempt, the longest deadline and the grace period. */
    private static final long MAX_ATTEMPT_NANOS = 3_800 * Timeline.MILLI;

    /** This client's writes follow the rules of the Java client. */
    private static final String JAVA_CLIENT = "s3";

    private static final long JAVA_CLIENT_TIMEOUT_NANOS = 2 * Timeline.SECOND;

    /** The value that the client has seen last. */
    private record Known(Set<String> names, Dot dot) {}

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final StrongLister lister;
    private final StrongWindow window;
    private final String name;
    private final RequestOptions options;
    private final long thinkNanos;
    private final int timeoutMillis;
    /** Requests then have the longest timeout, but the client gives up early and avoids a paused node. */
    private final boolean hasLongPauses;

    private final SortedMap<Key, Known> known = new TreeMap<>();
    private int operations;
    private boolean finished;

    private StrongClient(SimCluster cluster, String name, long thinkNanos) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.name = name;
        this.window = new StrongWindow(cluster, name);
        this.random = cluster.random().fork(name);
        this.lister = new StrongLister(cluster, name);
        this.thinkNanos = thinkNanos;
        this.timeoutMillis = random.chance(0.5) ? 700 : LONG_TIMEOUT_MILLIS;
        this.hasLongPauses = cluster.scenario().has(Fault.LONG_PAUSE);
        this.options = RequestOptions.DEFAULT.withTimeoutMillis(
                hasLongPauses ? RequestOptions.MAX_TIMEOUT_MILLIS : timeoutMillis);
    }

    /** Returns the clients of a simulation. */
    public static List<StrongClient> of(SimCluster cluster) {
        boolean isMain = cluster.workload().equals(Workload.STRONG);
        int clients = isMain ? 6 : cluster.scenario().has(Feature.STRONG_KEYS) ? 3 : 0;
        return IntStream.rangeClosed(1, cluster.scenario().clients(clients))
                .mapToObj(number -> new StrongClient(cluster, "s" + number, (isMain ? 40 : 150) * Timeline.MILLI))
                .toList();
    }

    /** Reads each key at all nodes, once the cluster has converged. */
    public static void readAll(SimCluster cluster) {
        StrongClient reader = new StrongClient(cluster, Read.FINAL_READER, 0);
        reader.finish();
        for (Key key : List.copyOf(cluster.history().strongOperations().keySet())) {
            reader.serving().forEach(process -> reader.read(process, key));
            // Otherwise short queues refuse these reads, and those that follow. Proposers may outbid each other first.
            long pauseMillis = cluster.scenario().has(Feature.TINY_QUEUES) ? 500 : 10;
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + pauseMillis * Timeline.MILLI);
        }
    }

    public void begin() {
        timeline.after(random.exponential(Math.max(1, thinkNanos)), () -> {
            if (finished) {
                return;
            }
            List<NodeProcess> serving = serving();
            if (serving.isEmpty() || !cluster.hasStrongBucket()) {
                begin();
            } else {
                next(random.pick(serving));
            }
        });
    }

    /** Begins nothing new from now on. */
    public void finish() {
        finished = true;
        cluster.network().lateForwards().end();
    }

    /** A node with an empty disk serves no HTTP request before it has the buckets of other members. */
    private List<NodeProcess> serving() {
        return cluster.serving().stream()
                .filter(process -> cluster.node(process.node()).buckets().containsKey(Bucket.STRONG))
                .filter(process ->
                        !hasLongPauses || !cluster.node(process.node()).isPaused())
                .toList();
    }

    private void next(NodeProcess process) {
        // The cold keys rest long enough for their deletes to be purged.
        boolean isHot = random.chance(0.7);
        Key key = isHot
                ? cluster.key(Bucket.STRONG, "hot", random.below(2))
                : cluster.key(
                        Bucket.STRONG, "cold", random.below(Math.toIntExact(4_500 * Timeline.MILLI / thinkNanos)));
        Known last = known.get(key);
        int dice = random.below(isHot ? 20 : 26);
        StrongOperation.Kind put = random.chance(0.1) ? StrongOperation.Kind.PUT_BRIEF : StrongOperation.Kind.PUT;
        if (dice < 6 && lister.takesTurn()) {
            lister.list(process, key, options, timeoutNanos(), this::begin);
        } else if (dice < 6) {
            read(process, key);
        } else if (dice < 8) {
            write(
                    process,
                    key,
                    put,
                    StrongOperation.Condition.ABSENT,
                    new Preconditions(true, null, Preconditions.Tags.ANY),
                    "");
        } else if (dice < 12 && last != null) {
            Preconditions ifMatch = new Preconditions(true, new Preconditions.Tags(false, List.of(last.dot)), null);
            write(
                    process,
                    key,
                    dice < 11 ? put : StrongOperation.Kind.DELETE,
                    StrongOperation.Condition.is(last.names),
                    ifMatch,
                    "");
        } else if (dice < 13) {
            write(process, key, put, StrongOperation.Condition.NONE, Preconditions.NONE, "");
        } else if (dice < 16) {
            write(
                    process,
                    key,
                    StrongOperation.Kind.PATCH,
                    StrongOperation.Condition.NONE,
                    new Preconditions(true, null, null),
                    "");
        } else if (dice < 19) {
            String test = "\"if\":{\"/count\":{\"lessThan\":" + MOST_NAMES + "}},";
            write(
                    process,
                    key,
                    StrongOperation.Kind.PATCH,
                    StrongOperation.Condition.hasFewerThan(MOST_NAMES),
                    Preconditions.NONE,
                    test);
        } else {
            write(process, key, StrongOperation.Kind.DELETE, StrongOperation.Condition.NONE, Preconditions.NONE, "");
        }
    }

    private StrongOperation record(Key key, StrongOperation.Kind kind, StrongOperation.Condition condition) {
        StrongOperation operation =
                new StrongOperation(name + "-" + ++operations, kind, condition, timeline.nowNanos());
        cluster.history().add(key, operation);
        return operation;
    }

    private void read(NodeProcess process, Key key) {
        StrongOperation read = record(key, StrongOperation.Kind.READ, StrongOperation.Condition.NONE);
        MajoritiesAreServed.Watch watch =
                cluster.strongMajorities().watch(process, key, /* isWrite= */ false, timeoutMillis, options);
        read.sent();
        new ReplyOrTimeout<GetOutcome>(timeline, timeoutNanos(), outcome -> {
                    if (outcome instanceof GetOutcome.Read found) {
                        Version version = StrongKeyMachine.versionOf(found.visible());
                        read.answered(
                                StrongOperation.Result.DONE,
                                learn(key, version.dot(), version.content()),
                                timeline.nowNanos());
                    } else {
                        read.answered(StrongOperation.Result.FAILED, null, timeline.nowNanos());
                    }
                    ended(watch, read, outcome instanceof GetOutcome.Read, outcome);
                    begin();
                })
                .run(reply -> process.get(new GetCommand(key, options), reply));
    }

    /** @param test the conditions of a patch, as JSON before its operations */
    private void write(
            NodeProcess process,
            Key key,
            StrongOperation.Kind kind,
            StrongOperation.Condition condition,
            Preconditions preconditions,
            String test) {
        StrongOperation write = record(key, kind, condition);
        window.begin(write);
        String padding = window.isLate(write) ? LARGE_PADDING : operations % 2 == 0 ? PADDING : "";
        String names = "[\"" + write.name() + "\"]";
        Action action = switch (kind) {
            case READ, DELETE -> new Action.Put(Content.delete());
            case PUT, PUT_BRIEF ->
                new Action.Put(Content.value(
                        Bytes.utf8("{\"count\":1,\"names\":" + names + padding + "}"), "application/json"));
            case PATCH ->
                Change.patch(Bytes.utf8(
                                "{" + test + "\"increment\":{\"/count\":1},\"add\":{\"/names\":" + names + "}}"))
                        .asPatch(Bytes.EMPTY);
        };
        RequestOptions withTtl = options.withTtlSeconds(kind == StrongOperation.Kind.PUT_BRIEF ? 1 : 0);
        PutCommand command = new PutCommand(
                key, CausalContext.EMPTY, 0, Actions.withIdempotencyKey(action, Bytes.utf8(write.name())), withTtl);
        if (name.equals(JAVA_CLIENT)) {
            writeAsJavaClient(write, command.withMode(preconditions));
        } else {
            attempt(process, write, command.withMode(preconditions), 1, timeline.nowNanos() + retryNanos());
        }
    }

    /** Sends a first duplicate that is held up and never answered, and returns the command of the further ones. */
    private PutCommand hedged(PutCommand command, Attempts attempts) {
        WriteDates dates = HedgedWrite.datesIn(cluster);
        Supplier<PutCommand> copies = () ->
                command.withOptions(command.options().withAttempt(HedgedWrite.parse(dates.next(timeline.nowNanos()))));
        PutCommand first = copies.get();
        timeline.after(
                HedgedWrite.heldNanos(random),
                () -> serving().stream().findFirst().ifPresent(process -> process.put(first, outcome -> {})));
        attempts.ended("", Attempts.LOST, "", 0);
        return copies.get();
    }

    private void writeAsJavaClient(StrongOperation write, PutCommand command) {
        long timeoutNanos = Math.min(JAVA_CLIENT_TIMEOUT_NANOS, retryNanos());
        Attempts attempts = new Attempts(true, timeoutNanos, timeline.nowNanos());
        write.sent();
        PutCommand sent = HedgedWrite.isUsedIn(cluster) && random.chance(0.5) ? hedged(command, attempts) : command;
        new JavaClientWrite(timeline, random, this::serving, sent, attempts).run(result -> {
            write.answered(result, null, timeline.nowNanos());
            begin();
        });
    }

    private long retryNanos() {
        return window.retryNanos(cluster.maxRetryNanos() - MAX_ATTEMPT_NANOS);
    }

    /** @param untilNanos when the last attempt must have begun */
    private void attempt(NodeProcess process, StrongOperation write, PutCommand command, int number, long untilNanos) {
        MajoritiesAreServed.Watch watch =
                cluster.strongMajorities().watch(process, command.key(), /* isWrite= */ true, timeoutMillis, options);
        write.sent();
        new ReplyOrTimeout<PutOutcome>(timeline, timeoutNanos(), outcome -> {
                    StrongOperation.Result result = resultOf(outcome);
                    Set<String> shown = outcome instanceof PutOutcome.Written written && written.returnedValue() != null
                            ? learn(command.key(), written.dot(), written.returnedValue())
                            : null;
                    write.answered(result, shown, timeline.nowNanos());
                    boolean isOpen = result.compareTo(StrongOperation.Result.DONE) < 0;
                    ended(watch, write, !isOpen, outcome);
                    long pauseNanos = random.between(10, 500) * Timeline.MILLI;
                    boolean mayRepeat = number < MAX_ATTEMPTS && timeline.nowNanos() + pauseNanos < untilNanos;
                    if (mayRepeat && !finished && random.chance(isOpen ? 0.9 : LOST_ANSWER_SHARE)) {
                        timeline.after(pauseNanos, () -> repeat(write, command, number + 1, untilNanos));
                    } else {
                        begin();
                    }
                })
                .run(reply -> process.put(command, reply));
    }

    private void repeat(StrongOperation write, PutCommand command, int number, long untilNanos) {
        List<NodeProcess> serving = serving();
        if (serving.isEmpty()) {
            begin();
        } else {
            attempt(random.pick(serving), write, command, number, untilNanos);
        }
    }

    private long timeoutNanos() {
        return (timeoutMillis + 1_000) * Timeline.MILLI;
    }

    private static StrongOperation.Result resultOf(@Nullable PutOutcome outcome) {
        return switch (outcome) {
            case null -> StrongOperation.Result.UNKNOWN;
            case PutOutcome.Indeterminate unknown -> StrongOperation.Result.UNKNOWN;
            case PutOutcome.Written written -> StrongOperation.Result.DONE;
            case PutOutcome.Failed failed
            when failed.failure() == Failure.CONDITION_FAILED -> StrongOperation.Result.REFUSED;
            case PutOutcome.Failed failed
            when failed.failure().isSameEverywhere() ->
                throw new IllegalStateException("a valid request was refused: " + failed);
            case PutOutcome.Failed failed -> StrongOperation.Result.FAILED;
        };
    }

    private Set<String> learn(Key key, Dot dot, Content content) {
        Set<String> names = namesIn(content);
        if (!content.tombstone()) {
            known.put(key, new Known(names, dot));
        }
        return names;
    }

    /** Returns the names in a value. A patch that was carried out twice shows in the count, and adds a strange name. */
    static Set<String> namesIn(Content content) {
        if (content.tombstone()) {
            return Set.of();
        }
        JsonObject json = new JsonObject(content.value().text());
        if (json.containsKey("id")) {
            return ItemClient.namesIn(StoredItems.decode(content.value()));
        }
        Set<String> names = new TreeSet<>();
        json.getJsonArray("names").forEach(each -> names.add((String) each));
        return StrongOperation.counted(names, json.getInteger("count"));
    }

    private void ended(
            MajoritiesAreServed.Watch watch, StrongOperation operation, boolean isDecided, @Nullable Object outcome) {
        if (window.isLate(operation)) {
            watch.excused(Excuse.MESSAGE_LOST);
        } else if (isDecided) {
            watch.decided();
        } else {
            watch.undecided(operation + " got " + outcome);
        }
    }
}
