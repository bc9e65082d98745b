package dev.gramme.model.document.compat;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.WritableDocument;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;

/** One replica of one key. It coordinates changes as a node does, and merges the states of others. */
final class TestReplica {
    private final long actor;
    private long counter;
    VersionSet state = VersionSet.EMPTY;
    RetryWindow window = RetryWindow.DEFAULT;
    /** More than 1 if the actor also writes other keys. */
    int counterStep = 1;
    /** The context that the client of the latest change has got. */
    CausalContext answeredContext = CausalContext.EMPTY;

    /** The time of all replicas, in milliseconds. Each change takes one. */
    static final class Time {
        long wallMillis = 1_000_000;
    }

    private final Time time;

    TestReplica(long actor, Time time) {
        this.actor = actor;
        this.time = time;
    }

    TestReplica duplicate() {
        TestReplica duplicate = new TestReplica(actor, time);
        duplicate.counter = counter;
        duplicate.counterStep = counterStep;
        duplicate.state = state;
        duplicate.window = window;
        return duplicate;
    }

    /** Reads the document as JSON; "absent" if there is none. */
    String read() {
        VersionSet shown = PreviousState.resolve(state, ConflictPolicy.MERGE, time.wallMillis)
                .unexpired(time.wallMillis);
        return shown.values().isEmpty()
                ? "absent"
                : shown.values().getFirst().content().value().text();
    }

    /** Returns the context of a client that reads here. */
    CausalContext context() {
        return state.context();
    }

    /** Like {@link #context}, with what the read hides as expired. */
    ClientContext clientContext() {
        GetOutcome.Read read = new GetOutcome.Read(state, time.wallMillis, null, 1);
        return new ClientContext(state.context(), 0, null, PreviousState.unexpiredIn(read));
    }

    boolean knows(String idempotencyKey) {
        return PreviousState.of(state).find(change(Change.RENEWAL, idempotencyKey)) != null;
    }

    void patch(String json) {
        patch(json, "");
    }

    void patch(String json, String idempotencyKey) {
        change(change(Change.patch(Bytes.utf8(json)), idempotencyKey), CausalContext.EMPTY);
    }

    void put(String json, CausalContext seen) {
        put(json, seen, "");
    }

    void put(String json, CausalContext seen, String idempotencyKey) {
        change(change(Change.put(Bytes.utf8(json)), idempotencyKey), seen);
    }

    void delete(CausalContext seen) {
        change(new Action.Put(Content.delete()), seen);
    }

    static Action change(Change change, String idempotencyKey) {
        return change.asPatch(Bytes.utf8(idempotencyKey));
    }

    void change(Action asked, CausalContext seen) {
        change(asked, new ClientContext(seen, 0, null));
    }

    void change(Action asked, ClientContext client) {
        PreviousState before = PreviousState.of(state);
        if (before.find(asked) != null) {
            return;
        }
        CausalContext seen = before.contextOfWrite(client.seen(), client.unexpired());
        counter += counterStep;
        time.wallMillis++;
        Dot dot = new Dot(actor, counter);
        long now = HybridLogicalClock.firstOf(time.wallMillis);
        Content content = before.with(
                        List.of(new WritableDocument.Asked(dot, asked, client.unexpired(), false, false, 0)),
                        seen,
                        now,
                        window,
                        time.wallMillis)
                .content();
        answeredContext = before.writerContext(seen, dot);
        CausalContext replaced = before.replacedBy(asked, seen, time.wallMillis);
        state = state.rememberingResent(before.mergedDuplicates()).put(replaced, new Version(dot, now, content));
    }

    /** Carries out a change that another replica may have got before. */
    void resend(Action asked, CausalContext seen) {
        change(asked, seen);
        state = state.rememberingResent(List.of(PreviousState.of(state).entryOf(asked)));
    }

    void receive(TestReplica other) {
        state = state.mergeAndRemember(other.state).applyPolicy(ConflictPolicy.MERGE);
    }
}
