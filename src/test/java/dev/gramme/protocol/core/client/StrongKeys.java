package dev.gramme.protocol.core.client;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.sim.engine.Timeline;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** One replica of each strong key, with a clock that the test advances. */
public final class StrongKeys implements LocalClient {
    public final SortedMap<Key, VersionSet> states = new TreeMap<>();
    public Catalogue buckets = Catalogue.EMPTY;

    private final Timeline timeline = new Timeline();
    private long dots;

    public PutOutcome apply(KeyCommand command) {
        Key key = command.key();
        StrongKeyMachine machine = new StrongKeyMachine(
                states.getOrDefault(key, VersionSet.EMPTY),
                buckets.getOrDefault(key.bucket(), BucketProperties.defaults(key.bucket(), 1)),
                new NodeId("n1"),
                2,
                () -> new Dot(7, ++dots),
                RetryWindow.DEFAULT,
                now().wallMillis());
        PutOutcome outcome = machine.carryOut(command);
        states.put(key, machine.proposal(new Ballot(1, 7, ++dots)));
        return outcome;
    }

    public void pass(int millis) {
        timeline.runUntil(timeline.nowNanos() + millis * Timeline.MILLI);
    }

    public Now now() {
        return new Now(timeline.nowNanos(), 1_700_000_000_000L + timeline.nowNanos() / Timeline.MILLI);
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        after(1, now -> then.accept(((PutOutcome.Written) apply(command)).asRead(), now));
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        after(1, now -> then.accept(apply(command), now));
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        throw new AssertionError(command);
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        timeline.after(millis * Timeline.MILLI, () -> then.accept(now()));
    }
}
