package dev.gramme.model.document.crdt;

import dev.gramme.model.document.ExpiryRule;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.RetryWindow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A JSON document as a CRDT: the tree that its changes have made in the order of their times, and a {@link Journal} of
 * the latest ones. A change that belongs before the end is put there by undoing the later ones and applying them again,
 * as in Bayou (Terry et al. 1995). Mutable, and used for one request.
 */
final class Document {
    final Field root = new Field();
    final Journal journal;
    final Attempts attempts = new Attempts();
    final Cuts cuts = new Cuts();
    final PastIncrements pastIncrements = new PastIncrements();

    /** Each actor's first change. It has a second one if the key was purged and written again. */
    final SortedSet<Dot> origins = new TreeSet<>();

    /** All changes. */
    CausalContext context = CausalContext.EMPTY;

    /** The changes that can't be undone. */
    CausalContext forgotten = CausalContext.EMPTY;

    /** The highest hybrid logical times among all changes, and among the forgotten ones. */
    long latestTime;

    long forgottenTime;

    Lifetime lifetime = Lifetime.NONE;

    Document() {
        this(new StoredJournal());
    }

    Document(StoredJournal stored) {
        this.journal = new Journal(stored);
    }

    /** Whether a change at this time starts a new document. */
    boolean isOver(long wallMillis) {
        return root.isEmpty() || lifetime.expiresMillis() <= wallMillis;
    }

    /**
     * Applies a change after all others.
     *
     * @param present the changes that the document will have, among which one attempt of each acts
     * @return false if increments have stayed because it is not known how many of them the change has seen
     */
    boolean apply(Entry entry, CausalContext present) {
        Lifetime before = lifetime;
        List<At<Part>> parts = new ArrayList<>();
        List<At<Run>> runs = new ArrayList<>(0);
        boolean isExact = true;
        if (attempts.acts(entry.stamp(), present, forgotten) && !hasExpiredUnseen(entry)) {
            applyExpiry(entry, parts, runs);
            CausalContext seen = entry.seen().covers(context) ? entry.seen() : attempts.completing(entry.seen());
            isExact = new SeenIncrements(this, entry, seen).remove(runs);
            entry.edit().applyToParts(root, seen, attempts::dotsOf, parts::add);
            entry.edit().increments().forEach(this::add);
        } else {
            parts.addAll(entry.edit().writes());
            restoreExtension(entry);
        }
        journal.add(
                entry.with(List.of(), new Entry.Undo(context, lifetime.equals(before) ? null : before, parts, runs)));
        context = context.withUpTo(entry.dot());
        latestTime = Math.max(latestTime, entry.stamp().time());
        return isExact;
    }

    private void add(At<Run> run) {
        Field field = root.at(run.path());
        field.counter = field.counter.plus(run.value());
    }

    /** A change is late if its place is among the forgotten ones, so that it can only be applied after them. */
    private boolean isLate(Entry entry) {
        return entry.stamp().time() < forgottenTime;
    }

    /** Whether a late change belongs to a document that had expired before the present one began. */
    private boolean hasExpiredUnseen(Entry entry) {
        return isLate(entry) && entry.expiry().answeredMillis() <= lifetime.bornMillis();
    }

    private void applyExpiry(Entry entry, List<At<Part>> parts, List<At<Run>> runs) {
        Lifetime.Request request = entry.expiry();
        Stamp stamp = entry.stamp();
        // The scan has ended an item of a table while a client changed it. The change wins, in either order. But one
        // that has seen nothing, as at a node that has purged the item, starts a new item. Another scan is no change.
        if (request.rule() != ExpiryRule.FORCE && isForcedUnseenBy(entry.seen())) {
            lifetime = lifetime.expiring(Lifetime.NEVER, stamp);
        }
        if (request.rule() == ExpiryRule.FORCE && !entry.seen().covers(context)) {
            return;
        }
        if (isOver(request.wallMillis())) {
            long clearedMillis = root.isEmpty() ? lifetime.clearedMillis() : request.wallMillis();
            // Forgotten changes have set a later expiry, and then emptied the document without having seen this one.
            boolean isExtended = isLate(entry)
                    && stamp.compareTo(lifetime.changed()) < 0
                    && lifetime.expiresMillis() > request.answeredMillis();
            clear(parts::add, runs::add);
            lifetime = isExtended
                    ? new Lifetime(lifetime.expiresMillis(), lifetime.changed(), request.wallMillis(), clearedMillis)
                    : new Lifetime(request.answeredMillis(), stamp, request.wallMillis(), clearedMillis);
            return;
        }
        long millis = lifetime.after(request.rule(), request.askedMillis());
        if (isLate(entry) && request.wallMillis() < lifetime.bornMillis()) {
            // The document has begun earlier than was known here, and with the expiry that this change has named.
            millis = Math.max(millis, request.answeredMillis());
        }
        // Forgotten changes have come after this one. They may have decided the expiry again, or have begun a new
        // document that can't be told from the old one any more. So it may only extend the expiry.
        boolean isOverruled = isLate(entry)
                && (stamp.compareTo(lifetime.changed()) < 0 || millis <= HybridLogicalClock.millis(forgottenTime));
        boolean decides = request.rule() == ExpiryRule.SET || request.rule() == ExpiryRule.EXTEND;
        if (isOverruled && millis > lifetime.expiresMillis()) {
            lifetime = lifetime.expiring(millis, stamp.compareTo(lifetime.changed()) < 0 ? lifetime.changed() : stamp);
        } else if (!isOverruled && (decides || millis != lifetime.expiresMillis())) {
            lifetime = lifetime.expiring(millis, stamp);
        }
    }

    /**
     * A join drops the expiry of a side without content. If that side has forgotten the attempt that acts, only another
     * attempt still tells of the extension. One that was not dropped has decided the expiry, so none is made twice.
     */
    private void restoreExtension(Entry repeated) {
        Lifetime.Request request = repeated.expiry();
        if ((request.rule() == ExpiryRule.SET || request.rule() == ExpiryRule.EXTEND)
                && request.askedMillis() > lifetime.expiresMillis()
                && !isOver(request.wallMillis())
                && attempts.hasForgottenAfter(repeated.dot(), lifetime.changed(), forgotten)) {
            lifetime = lifetime.expiring(request.askedMillis(), repeated.stamp());
        }
    }

    /** Whether a scan has ended the document, and the context has seen the document but not its end. */
    boolean isForcedUnseenBy(CausalContext seen) {
        return lifetime.isForced() && !seen.isEmpty() && forcings().stream().noneMatch(seen::covers);
    }

    /** Returns the change that has forced the expiry, and those by which other nodes did so at the same time. */
    List<Dot> forcings() {
        List<Dot> dots = new ArrayList<>(List.of(lifetime.changed().dot()));
        for (Entry later : journal.latest(entry -> entry.stamp().compareTo(lifetime.changed()) > 0)) {
            if (later.expiry().rule() == ExpiryRule.FORCE) {
                dots.add(later.dot());
            }
        }
        return dots;
    }

    void clear(Consumer<At<Part>> parts, Consumer<At<Run>> runs) {
        root.forEach("", (path, field) -> {
            field.remove(path, any -> true, parts);
            field.counter.runs().forEach(run -> runs.accept(new At<>(path, run)));
            field.counter = Counter.NONE;
        });
    }

    /** Undoes changes from the latest backwards for as long as they match, and returns them, the oldest first. */
    List<Entry> undo(Predicate<Entry> matches) {
        List<Entry> undone = journal.latest(matches);
        Map<Dot, List<At<Part>>> writes = new HashMap<>();
        undone.forEach(entry -> writes.put(entry.dot(), new ArrayList<>()));
        for (Entry entry : undone) {
            journal.entries.removeLast();
            entry.undo().parts().forEach(part -> root.at(part.path()).parts.add(part.value()));
            for (At<Run> increment : entry.edit().increments()) {
                Field field = root.at(increment.path());
                field.counter = field.counter.minus(increment.value());
            }
            entry.undo().runs().forEach(this::add);
            lifetime = Objects.requireNonNullElse(entry.undo().lifetime(), lifetime);
            context = entry.undo().context().join(forgotten);
        }
        if (!undone.isEmpty()) {
            root.forEach(
                    "",
                    (path, field) -> field.remove(
                            path,
                            part -> writes.containsKey(part.dot()),
                            part -> Objects.requireNonNull(
                                            writes.get(part.value().dot()))
                                    .add(part)));
        }
        return undone.reversed().stream()
                .map(entry -> entry.with(Objects.requireNonNull(writes.get(entry.dot())), entry.undo()))
                .toList();
    }

    /** Returns the latest entries, back to the oldest that a context lacks. */
    List<Entry> since(CausalContext seen) {
        return journal.latest(entry -> isNeededBeyond(seen, entry));
    }

    static boolean isNeededBeyond(CausalContext seen, Entry entry) {
        return !seen.covers(entry.dot()) || !seen.covers(entry.undo().context());
    }

    /** Seeing is transitive: returns a client's context with all that its changes had seen. */
    CausalContext closureOf(CausalContext seen) {
        CausalContext all = seen;
        for (Entry entry : since(seen)) {
            all = all.covers(entry.dot()) ? all.join(entry.seen()) : all;
        }
        return all;
    }

    /**
     * Returns the document as a client has read it, which the caller must not change.
     *
     * @throws RefusedChangeException if a change that the client has not seen can't be undone any more
     */
    Document readBy(CausalContext seen) {
        if (seen.covers(context)) {
            return this;
        }
        if (seen.isEmpty()) {
            return new Document();
        }
        if (!seen.covers(forgotten)) {
            throw RefusedChangeException.outdated();
        }
        Document read = DocumentCodec.decode(DocumentCodec.encode(this));
        for (Entry entry : read.undo(entry -> isNeededBeyond(seen, entry))) {
            if (seen.covers(entry.dot())) {
                read.apply(entry, seen);
            }
        }
        return read;
    }

    /** @param resent the changes that the key remembers apart from the journal */
    void forgetOld(RetryWindow window, long wallMillis, List<Receipt> resent) {
        if (journal.isTooLong(window, wallMillis)) {
            forget(journal.shorten(window, wallMillis));
            pastIncrements.retainFor(journal, resent.stream().flatMap(one -> attempts.dotsOf(one.dot()).stream()));
            compact();
        }
    }

    void forgetAll() {
        forget(journal.keepEntries(0));
        compact();
    }

    /** Forgets the changes from before a hybrid logical time. Their receipts stay, so retries are still recognised. */
    void forgetBefore(long time) {
        forget(journal.keepEntries(
                journal.latest(entry -> entry.stamp().time() >= time).size()));
        compact();
    }

    private void forget(List<Entry> entries) {
        for (Entry entry : entries) {
            forgotten = forgotten.withUpTo(entry.dot());
            forgottenTime = Math.max(forgottenTime, entry.stamp().time());
            entry.edit().increments().forEach(pastIncrements::add);
        }
        cuts.addAll(entries, attempts);
        attempts.dropOld(forgotten);
    }

    private void compact() {
        pastIncrements.limitSize();
        CausalContext summed = pastIncrements.before(forgotten);
        root.forEach(
                "",
                (path, field) ->
                        field.counter = field.counter.isEmpty() ? field.counter : field.counter.compacted(summed));
    }

    /** Lets the document cover versions of its key that were replaced, and are no part of it. */
    void cover(CausalContext more) {
        if (!context.covers(more)) {
            forgetAll();
            context = context.join(more);
            forgotten = context;
        }
    }
}
