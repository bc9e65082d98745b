package dev.gramme.protocol.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.changes.ReaderLease;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.watch.BatchDelivery.Reply;
import dev.gramme.protocol.watch.FakeStream.Change;
import dev.gramme.protocol.watch.Watcher.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs {@code gramme watch --post} again and again between a {@link FakeStream} and a {@link FakeHandler}, with a user
 * who follows all advice. In the end the faults stop, and each event must have been handled, or skipped after the
 * handler refused it alone, or have expired in a shard whose loss was reported.
 */
final class WatchSimulation {
    static final int MAX_EVENT_BYTES = 1_000;

    private static final int FAULTY_STEPS = 700;
    private static final int MAX_STEPS = 20_000;
    private static final Table TABLE = Table.of((ObjectNode) StoredItems.parse(Bytes.utf8("""
        {"Table":{"TableName":"orders","TableArn":"arn:aws:dynamodb:local:0:table/orders",
         "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
         "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]}}""")));

    /** Deliberate bugs, which the simulation must find. */
    enum Mutant {
        NONE,
        BLAMES_THE_FIRST_EVENT_OF_A_BATCH,
        BLAMES_AN_EVENT_FOR_AN_OUTAGE,
        IGNORES_CAPITALISED_FAILURES,
        SAVES_INSIDE_A_FINISHED_PAGE,
        RESTARTS_ALL_SHARDS_AFTER_A_LOSS,
        RELEASES_WITH_A_BATCH_IN_FLIGHT
    }

    /** The cases that some seed must reach. */
    enum Case {
        SKIPPED,
        GAVE_UP_WITHOUT_REFUSAL,
        ONE_SHARD_EXPIRED,
        ENDED,
        KILLED,
        TERMINATED
    }

    private static final class Killed extends RuntimeException {}

    private final Chance chance;
    private final Mutant mutant;
    private final Set<Case> reached;
    private final boolean isTable;
    private final FakeStream stream;
    private final FakeHandler handler;
    private final ShardReader reader;
    private final int batchSize;
    private final Duration giveUp;

    private ReaderLease.Entry stored = new ReaderLease.Entry("", 0, "");
    /** The value of {@code --restart --after} for the next run; empty without those flags. */
    private String advice = "";

    private int steps;

    WatchSimulation(long seed, Mutant mutant, Set<Case> reached) {
        this.chance = new Chance(seed);
        this.mutant = mutant;
        this.reached = reached;
        this.isTable = chance.oneOf(true, false);
        this.stream = new FakeStream(chance, isTable, isTable ? 4 : chance.oneOf(1, 3));
        this.handler = new FakeHandler(chance, stream);
        this.reader = new ShardReader(stream, FakeStream.BUCKET, isTable ? TABLE : null, false);
        this.batchSize = chance.oneOf(1, 7, 100);
        this.giveUp = Duration.ofSeconds(chance.oneOf(0, 3, 30));
    }

    void run() {
        while (!isOver()) {
            Run run = new Run();
            try {
                follow(run.watch());
            } catch (Killed killed) {
                reached.add(Case.KILLED);
            } catch (FakeStream.Outage | IncompleteAnswerException atTheStart) {
                // The command has failed before it saved anything.
            }
            if (chance.of(Fault.QUIET_DAYS) && chance.below(4) == 0) {
                chance.passUpTo(TimeUnit.HOURS.toNanos(30));
            }
        }
    }

    private boolean isOver() {
        return steps > FAULTY_STEPS && stream.changes.stream().allMatch(change -> change.isSettled);
    }

    private void follow(Outcome outcome) {
        switch (outcome) {
            case Outcome.Stopped stopped -> reached.add(Case.TERMINATED);
            case Outcome.Gone gone -> {
                reached.add(gone.after().contains(",") ? Case.ONE_SHARD_EXPIRED : Case.ENDED);
                advice = mutant == Mutant.RESTARTS_ALL_SHARDS_AFTER_A_LOSS ? ShardReader.START : gone.after();
            }
            case Outcome.Undelivered stuck
            when stuck.failure().isRefusal() || mutant == Mutant.BLAMES_AN_EVENT_FOR_AN_OUTAGE -> {
                Change blamed = stream.changeOf(StoredItems.parse(stuck.event().line()));
                assertThat(handler.latest).as("the batch of a skipped event").containsExactly(blamed);
                assertThat(handler.hasRefused).as("%s was refused", blamed).isTrue();
                reached.add(Case.SKIPPED);
                blamed.isSettled = true;
                advice = stuck.after();
            }
            case Outcome.Undelivered stuck -> reached.add(Case.GAVE_UP_WITHOUT_REFUSAL);
        }
    }

    private void write() {
        for (Change change : stream.write(chance.below(stream.shards), chance.oneOf(1, 1, 3, 12), MAX_EVENT_BYTES)) {
            change.isPoison = chance.of(Fault.POISON);
            change.isEmpty = isTable && chance.of(Fault.WRITES_WITHOUT_CHANGE);
            change.isSettled = change.isEmpty;
        }
    }

    /** One process. It can be stopped or killed before and after each of its requests. */
    private final class Run implements Watcher.Host, BatchDelivery.Handler, ReaderLease.Register {
        private final ReaderLease lease = new ReaderLease("run " + steps, this, this::nowNanos);
        private final Map<Integer, String> requests = new TreeMap<>();
        private boolean isStopping;
        private boolean hasPosted;

        Outcome watch() {
            while (!lease.tryAcquire()) {
                chance.passUpTo(TimeUnit.SECONDS.toNanos(10));
            }
            String saved = lease.position().isEmpty() ? ShardReader.START : lease.position();
            BatchDelivery delivery =
                    new BatchDelivery(this, this::goesOn, isTable ? null : FakeStream.BUCKET, batchSize, giveUp);
            Watcher.Sink sink = mutant == Mutant.BLAMES_THE_FIRST_EVENT_OF_A_BATCH ? this::postWhole : delivery;
            List<String> positions = reader.resolve(advice.isEmpty() ? saved : advice, stream.shards);
            Outcome outcome = new Watcher(this, reader, sink, positions, chance.oneOf(5L, Long.MAX_VALUE)).run();
            boolean releases = !sink.isInFlight() || mutant == Mutant.RELEASES_WITH_A_BATCH_IN_FLIGHT;
            assertThat(releases).as("the lease is released").isNotEqualTo(hasPosted && handler.isBusy);
            if (releases) {
                lease.release();
            }
            return outcome;
        }

        private int postWhole(List<StreamEvent> events) {
            String body = events.stream()
                    .map(event -> event.line().text())
                    .collect(Collectors.joining(",", "{\"changes\":[", "]}"));
            Reply reply = post(body, giveUp);
            hasPosted = false;
            if (reply instanceof Reply.Answered answered
                    && answered.answer()
                                    .handled(
                                            events.stream().map(StreamEvent::id).toList())
                            == events.size()) {
                return events.size();
            }
            throw new UndeliveredException("failed", handler.hasRefused);
        }

        private void step() {
            steps++;
            if (steps == MAX_STEPS) {
                assertThat(stream.changes.stream()
                                .filter(change -> !change.isSettled)
                                .findFirst())
                        .as("an undelivered event, with the saved positions %s", stored.position())
                        .isEmpty();
            }
            if (steps > FAULTY_STEPS) {
                chance.faults.clear();
            } else if (chance.below(25) == 0) {
                WatchSimulation.this.write();
            }
            isStopping |= chance.of(Fault.SIGTERM);
            if (chance.of(Fault.KILL)) {
                throw new Killed();
            }
        }

        @Override
        public void request(int index, String position) {
            requests.put(index, position);
        }

        @Override
        public Watcher.Result poll() {
            step();
            chance.passUpTo(TimeUnit.SECONDS.toNanos(1));
            if (chance.below(50) == 0 && chance.of(Fault.QUIET_DAYS)) {
                chance.passUpTo(TimeUnit.DAYS.toNanos(3));
            }
            if (chance.of(Fault.END_OF_STREAM)) {
                // A reader can only learn of the present stream, so the next one must last until it has.
                chance.faults.remove(Fault.END_OF_STREAM);
                stream.restart();
            }
            int index = chance.oneOf(requests.keySet().toArray(Integer[]::new));
            try {
                ShardRead read = reader.read(requests.get(index));
                FakeStream.Log log = stream.logOf(requests.remove(index));
                if (read instanceof ShardRead.Ended) {
                    assertThat(log.isClosed())
                            .as("a shard that counts as ended is closed")
                            .isTrue();
                }
                return new Watcher.Result(index, read);
            } catch (FakeStream.Outage | IncompleteAnswerException repeated) {
                return null;
            }
        }

        @Override
        public Position startOf(Shard shard) {
            while (true) {
                step();
                try {
                    return reader.startOf(shard);
                } catch (FakeStream.Outage | IncompleteAnswerException repeated) {
                    chance.passUpTo(TimeUnit.SECONDS.toNanos(2));
                }
            }
        }

        @Override
        public boolean goesOn() {
            return lease.holds() && !isStopping && !isOver();
        }

        @Override
        public void save(String positions) {
            lease.save(mutant == Mutant.SAVES_INSIDE_A_FINISHED_PAGE ? withinPages(positions) : positions);
            advice = "";
        }

        private String withinPages(String positions) {
            return Stream.of(positions.split(","))
                    .map(each -> stream.logOf(each).withinPageBefore(Position.parse(FakeStream.BUCKET, each)))
                    .map(Position::text)
                    .collect(Collectors.joining(","));
        }

        @Override
        public Reply post(String body, Duration timeout) {
            step();
            hasPosted = true;
            Reply reply = handler.post(body, timeout);
            step();
            return mutant == Mutant.IGNORES_CAPITALISED_FAILURES
                            && reply instanceof Reply.Answered answered
                            && answered.answer().body().text().contains("BatchItemFailures")
                    ? FakeHandler.answer(200, "{}")
                    : reply;
        }

        @Override
        public long nowNanos() {
            return chance.nowNanos;
        }

        @Override
        public void pause(long millis) {
            step();
            chance.nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        }

        @Override
        public void warn(String message) {}

        @Override
        public ReaderLease.Entry read() {
            step();
            return stored;
        }

        @Override
        public boolean write(ReaderLease.Entry entry) {
            step();
            stored = entry;
            step();
            return true;
        }
    }
}
