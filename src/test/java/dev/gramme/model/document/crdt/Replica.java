package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.document.WritableDocument;
import dev.gramme.model.document.compat.PreviousState;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;

/** One replica of one key. It coordinates changes as a node does, and merges the states of others. */
final class Replica {
    /** The time of all replicas, in milliseconds. Each change takes one. */
    static final class Clock {
        long wallMillis = 1_000_000;
    }

    private final long actor;
    private final Clock clock;
    private long counter;

    VersionSet state = VersionSet.EMPTY;
    RetryWindow window = RetryWindow.DEFAULT;
    boolean hasConfirmedTime = true;
    boolean writesOtherKeys = true;

    /** Whether it acts like a member of 0.9, which also takes a PUT whose read it lacks. */
    boolean isOfPreviousRelease;

    /** The latest change, and the context that its client has got. */
    Stamp lastStamp = Lifetime.NONE.changed();

    CausalContext answeredContext = CausalContext.EMPTY;

    Replica(long actor, Clock clock) {
        this.actor = actor;
        this.clock = clock;
    }

    private GetOutcome.Read get() {
        VersionSet shown = DocumentState.resolve(state, ConflictPolicy.MERGE, clock.wallMillis);
        return new GetOutcome.Read(shown, clock.wallMillis, null, 1, state, PurgeFence.NONE);
    }

    List<Version> values() {
        return get().visible().values();
    }

    /** Returns the JSON; empty if there is no document. */
    String read() {
        List<Version> values = values();
        return values.isEmpty() ? "" : values.getFirst().content().value().text();
    }

    ClientContext context() {
        return new ClientContext(state.context(), 0, null, DocumentState.unexpiredIn(get()));
    }

    Document document() {
        return DocumentCodec.decode(DocumentState.of(state).content().value());
    }

    int storedBytes() {
        return state.siblings().getFirst().content().value().size();
    }

    void patch(String json) {
        patch(json, "");
    }

    void patch(String json, String idempotencyKey) {
        change(Change.patch(utf8(json)).asPatch(Bytes.utf8(idempotencyKey)), ClientContext.NONE, false);
    }

    void put(String json, ClientContext read) {
        change(Change.put(utf8(json)).asPatch(Bytes.EMPTY), read, false);
    }

    void delete(ClientContext read) {
        change(new Action.Put(Content.delete()), read, false);
    }

    /** Tests may quote with apostrophes. */
    static Bytes utf8(String json) {
        return Bytes.utf8(json.replace('\'', '"'));
    }

    /** Returns false if the change is a retry that this replica recognises. */
    boolean change(Action action, ClientContext read, boolean hasTtl) {
        clock.wallMillis++;
        WritableDocument before =
                isOfPreviousRelease ? PreviousState.of(state) : DocumentState.of(state, clock.wallMillis);
        if (before.find(action) != null) {
            return false;
        }
        CausalContext seen = before.contextOfWrite(read.seen(), read.unexpired());
        if (!isOfPreviousRelease) {
            before.checkReach(action, seen);
        }
        counter += writesOtherKeys ? 1 + counter % 2 : 1;
        Dot dot = new Dot(actor, counter);
        long time = Math.max(before.earliestNextTime(), HybridLogicalClock.firstOf(clock.wallMillis));
        CausalContext replaced = before.replacedBy(action, seen, clock.wallMillis);
        CausalContext answered = before.writerContext(seen, dot);
        long leadMillis = HybridLogicalClock.millis(time) - clock.wallMillis;
        List<WritableDocument.Asked> asked =
                List.of(new WritableDocument.Asked(dot, action, read.unexpired(), hasTtl, false, leadMillis));
        Now.Trust trust = hasConfirmedTime ? Now.Trust.CONFIRMED : Now.Trust.UNCONFIRMED;
        long confirmedMillis = new Now(/* nanos= */ 0, clock.wallMillis, clock.wallMillis, trust).confirmedMillis();
        Content content =
                before.with(asked, seen, time, window, confirmedMillis).content();
        state = state.put(replaced, new Version(dot, time, content));
        lastStamp = new Stamp(dot, time);
        answeredContext = answered;
        return true;
    }

    /** Applies a change that a node has sent to a second coordinator. */
    void resend(Action action) {
        resend(action, ClientContext.NONE);
    }

    /** Returns false if this replica knows another attempt. */
    boolean resend(Action action, ClientContext read) {
        boolean isNew = change(action, read, false);
        state = state.rememberingResent(List.of(DocumentState.of(state).entryOf(action)));
        return isNew;
    }

    /** Leaves only the receipts of the changes. */
    void forgetAll() {
        DocumentState merged = DocumentState.of(state);
        merged.document().forgetAll();
        state = new VersionSet(
                state.context(), List.of(state.siblings().getFirst().revised(merged.content())), state.replaced());
    }

    void receive(Replica other) {
        state = state.mergeAndRemember(other.state).applyPolicy(ConflictPolicy.MERGE);
    }

    static RetryWindow remembering(int changes) {
        return new RetryWindow(15_000, 5_000, 4_000, 128, 32, changes);
    }
}
