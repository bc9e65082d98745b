package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.Expiry;
import dev.gramme.model.document.ExpiryRule;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.document.WritableDocument;
import dev.gramme.model.version.CausalContext;
import java.util.concurrent.TimeUnit;

/**
 * A client's change at its coordinator, which works out once what it does, and adds it to the document.
 *
 * @param read the client's context. A PUT or DELETE has seen that, and any other change all that the coordinator has
 * @param wallMillis up to which content has expired
 */
record NewChange(
        Document document,
        WritableDocument.Asked asked,
        Change change,
        CausalContext read,
        Stamp stamp,
        long wallMillis) {
    /** Whether the change finds no document, or an expired one. */
    boolean startsDocument() {
        return document.isOver(wallMillis) && !overrulesForcedExpiry();
    }

    /**
     * The scan for expired items has ended the document after this change's client had read it. The change must survive
     * whichever of the two arrives first. A client without a context has read nothing, and counts as coming later.
     */
    private boolean overrulesForcedExpiry() {
        return !document.root.isEmpty() && document.isForcedUnseenBy(read);
    }

    /** @throws RefusedChangeException if the document does not allow the change, or its client must read again */
    Edit apply() {
        ExpiryRule rule = change.expiryRule(asked.hasTtl(), asked.action().expiresMillis());
        if (rule == ExpiryRule.FORCE && (document.lifetime.isForced() || !read.covers(document.context))) {
            throw Expiry.refusalOfForce();
        }
        long askedMillis = Lifetime.from(asked.action().expiresMillis());
        Lifetime lifetime = overrulesForcedExpiry() ? Lifetime.NONE : document.lifetime;
        long answeredMillis = startsDocument() ? askedMillis : lifetime.after(rule, askedMillis);
        CausalContext seen = seen();
        Edit edit = edit(seen);
        Receipt receipt = new Receipt(
                WritableDocument.keyHash(asked.action()),
                WritableDocument.digest(asked.action()),
                stamp,
                TimeUnit.MILLISECONDS.toMinutes(asked.leadMillis()));
        if (document.context.contiguousCounterOf(stamp.dot().actor()) == 0) {
            document.origins.add(stamp.dot());
        }
        Lifetime.Request expiry = new Lifetime.Request(rule, askedMillis, wallMillis, answeredMillis);
        if (!document.apply(new Entry(receipt, seen, expiry, edit, Entry.Undo.NONE), document.context)) {
            throw RefusedChangeException.outdated();
        }
        return edit;
    }

    private CausalContext seen() {
        if (change.isWhole()) {
            return document.closureOf(read);
        }
        return overrulesForcedExpiry() ? document.context.withoutDots(document.forcings()) : document.context;
    }

    private Edit edit(CausalContext seen) {
        if (!change.isReadModifyWrite()) {
            // A DELETE needs no view of the document, and so works with a context of any age.
            return editor(startsDocument() ? new Field() : document.root).editOf(change);
        }
        boolean hasReadNothing = asked.unexpired() instanceof CausalContext shown && shown.isEmpty();
        if (!hasReadNothing && !startsDocumentAfterExpiry()) {
            Document asRead = document.readBy(seen);
            if (seen.isEmpty() || asRead.lifetime.clearedMillis() >= document.lifetime.clearedMillis()) {
                return editor(asRead.root).editOf(change);
            }
        }
        // The document has expired since the read. The difference alone would leave a fragment, so all is written.
        Edit whole = editor(new Field()).editOf(change);
        whole.removals().clear();
        whole.removals().add(new Removal.All(""));
        return whole;
    }

    private boolean startsDocumentAfterExpiry() {
        return startsDocument() && !document.root.isEmpty();
    }

    private Editor editor(Field root) {
        return new Editor(root, stamp, asked.isItem() ? Editor.Use.ITEM : Editor.Use.DOCUMENT, document);
    }
}
