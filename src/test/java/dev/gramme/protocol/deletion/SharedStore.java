package dev.gramme.protocol.deletion;

import dev.gramme.model.request.Actions;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.client.FaultyClient;
import dev.gramme.protocol.core.client.LocalClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A store in memory with one partition, which several nodes use. Time passes only when a test says so. */
final class SharedStore {
    private record Task(long atMillis, long number, Runnable run) {}

    final SortedMap<Key, VersionSet> states = new TreeMap<>();
    final List<PutCommand> puts = new ArrayList<>();
    /** Answers no delete of a value any more, as if too few nodes were up. */
    boolean refusesDeletes;

    boolean refusesWrites;
    boolean reachesNoOwner;
    boolean hasMostOwners = true;
    boolean hasAllMembers = true;
    final List<ListOutcome.Hinted> hintPages = new ArrayList<>();
    final List<ListCommand.Keys> listings = new ArrayList<>();
    Now.Trust trust = Now.Trust.CONFIRMED;

    long nowMillis = 1_000_000_000_000L;

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atMillis).thenComparingLong(Task::number));
    private long number;

    Now now() {
        return new Now(nowMillis * 1_000_000, nowMillis, nowMillis, trust);
    }

    void pass(long millis) {
        long end = nowMillis + millis;
        while (!tasks.isEmpty() && tasks.peek().atMillis() <= end) {
            Task next = tasks.remove();
            nowMillis = next.atMillis();
            next.run().run();
        }
        nowMillis = end;
    }

    /** Writes a version, as a client of a node with this actor and this clock. */
    void write(Key key, PutCommand put, long actor, long time) {
        VersionSet before = states.getOrDefault(key, VersionSet.EMPTY);
        states.put(key, before.put(put.seen(), new Version(new Dot(actor, ++number), time, Actions.contentOf(put))));
    }

    /** The background deletes of one node, and what happens when it stops. */
    final class Node implements LocalClient {
        final BackgroundDeletes deletes;
        final FaultyClient client = new FaultyClient(this);
        private final long actor;
        boolean stopped;
        private boolean paused;
        private final List<Runnable> heldBack = new ArrayList<>();

        Node(String name, long actor) {
            this.actor = actor;
            this.deletes = new BackgroundDeletes(
                    new NodeId(name), 1, new DeletionSettings(2, 100, 100, 100, 1_000, 3_000), client, OPEN);
            deletes.start();
        }

        private void later(long millis, Runnable run) {
            tasks.add(new Task(nowMillis + millis, ++number, () -> {
                if (paused) {
                    heldBack.add(run);
                } else if (!stopped) {
                    run.run();
                }
            }));
        }

        void pause() {
            paused = true;
        }

        void goOn() {
            paused = false;
            List.copyOf(heldBack).forEach(Runnable::run);
            heldBack.clear();
        }

        @Override
        public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
            later(1, () -> then.accept(read(command.key()), now()));
        }

        private GetOutcome.Read read(Key key) {
            if (reachesNoOwner) {
                return new GetOutcome.Read(
                        VersionSet.EMPTY, nowMillis, null, 2, VersionSet.EMPTY, PurgeFence.NONE, false);
            }
            return new GetOutcome.Read(states.getOrDefault(key, VersionSet.EMPTY), nowMillis, null, 2);
        }

        @Override
        public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
            later(1, () -> {
                if (refusesWrites || (refusesDeletes && Actions.isDelete(command))) {
                    then.accept(new PutOutcome.Failed(Failure.UNAVAILABLE, "too few nodes"), now());
                    return;
                }
                puts.add(command);
                write(command.key(), command, actor, 1);
                Dot dot = new Dot(actor, number);
                then.accept(new PutOutcome.Written(dot, 1, CausalContext.of(dot), new NodeId("n"), 2, 0, 1, 0), now());
            });
        }

        @Override
        public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
            later(1, () -> {
                if (command instanceof ListCommand.Hinted) {
                    ListOutcome.Hinted none = new ListOutcome.Hinted(List.of(), /* last= */ null, /* owners= */ 0);
                    then.accept(hintPages.isEmpty() ? none : hintPages.removeFirst(), now());
                    return;
                }
                if (!(command instanceof ListCommand.Keys keys)) {
                    then.accept(new ListOutcome.Dots(CausalContext.of(new Dot(actor, ++number)), hasAllMembers), now());
                    return;
                }
                listings.add(keys);
                if (!hasMostOwners && keys.options().quorum() == Quorum.STRICT) {
                    then.accept(new ListOutcome.Failed(Failure.UNAVAILABLE, "too few owners"), now());
                    return;
                }
                List<ListOutcome.Entry> entries = states.keySet().stream()
                        .filter(keys.range()::contains)
                        .filter(key -> !read(key).visible().values().isEmpty())
                        .sorted(Comparator.comparing(Key::name))
                        .map(key -> new ListOutcome.Entry(key.fullName(), read(key)))
                        .toList();
                boolean isCut = entries.size() > keys.limit();
                List<ListOutcome.Entry> page = isCut ? entries.subList(0, keys.limit()) : entries;
                then.accept(new ListOutcome.Keys(page, isCut ? page.getLast().name() : null), now());
            });
        }

        @Override
        public void after(int millis, Consumer<Now> then) {
            later(millis, () -> then.accept(now()));
        }
    }

    private static final BackgroundBudget OPEN = new BackgroundBudget() {
        @Override
        public boolean isOpen(long nowNanos) {
            return true;
        }

        @Override
        public int sliceBytes(int mostBytes) {
            return mostBytes;
        }

        @Override
        public void used(long bytes, long nowNanos) {
            // There is no limit.
        }
    };
}
