package dev.gramme.model.document;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link Change} to ordinary JSON, for a PATCH in a strong bucket. Such a key has no concurrent versions, so
 * it stores no history. Its JSON becomes a temporary {@link Document}, the usual editor changes that, and only the
 * resulting JSON is kept.
 */
public final class PlainDocument {
    /** The longest piece of a value that an error quotes. */
    private static final int MAX_QUOTED = 100;

    public static final String JSON = "application/json";
    /**
     * A document needs an id and a time (a stamp) for each change. These stand for the stored JSON and for the patch.
     * Only their order matters.
     */
    private static final Stamp BEFORE = new Stamp(new Dot(1, 1), 1);

    private static final Stamp NOW = new Stamp(new Dot(1, 2), 2);

    private PlainDocument() {}

    /** Whether the patch only extends the expiry. */
    public static boolean isRenewal(Action.Patch patch) {
        return Change.of(patch).isRenewal();
    }

    /**
     * Returns the JSON after a change; empty if nothing is left.
     *
     * @param value null if the key has none
     * @throws RefusedChangeException if a condition does not hold, or the value does not allow the change
     */
    public static Bytes changed(@Nullable Content value, Action.Patch patch) {
        Change asked = Change.of(patch);
        Document before = Document.of(CausalContext.of(BEFORE.dot()), partsOf(value), List.of(), RecentChanges.NONE);
        if (!asked.conditions().isEmpty()) {
            check(asked.conditions(), before.view());
        }
        DocumentEditor editor = new DocumentEditor(before, before.asItIs());
        editor.apply(new Document.Stamped(asked, NOW));
        DocumentEncoder.Encoded after =
                DocumentEncoder.encode(editor.done(CausalContext.of(NOW.dot()), RecentChanges.NONE), null);
        if (!asked.onlyRemoves()) {
            DocumentLimits.check(after);
        }
        return after.document().isAbsent() ? Bytes.EMPTY : DocumentDecoder.json(after.bytes());
    }

    /** Returns the value after a change. As in a CRDT document, its metadata and its expiry stay. */
    public static Content patched(@Nullable Content before, Action.Patch patch) {
        Bytes json = changed(before, patch);
        if (json.isEmpty()) {
            return Content.delete().withIdempotencyKey(patch.idempotencyKey());
        }
        return before == null
                ? new Content(
                        /* tombstone= */ false,
                        json,
                        JSON,
                        patch.metadata(),
                        patch.idempotencyKey(),
                        patch.expiresMillis())
                : new Content(
                        /* tombstone= */ false,
                        json,
                        JSON,
                        before.metadata(),
                        patch.idempotencyKey(),
                        before.expiresMillis());
    }

    private static List<Part> partsOf(@Nullable Content value) {
        if (value == null) {
            return List.of();
        }
        try {
            return JsonReader.leaves(value.value()).stream()
                    .map(leaf -> new Part(leaf, BEFORE))
                    .toList();
        } catch (RefusedChangeException e) {
            throw new RefusedChangeException("the value is not a JSON document"
                    + (e.isTooLarge() ? " within the limits (" + e.getMessage() + ")" : "")
                    + ", so no part of it can be changed: replace it with PUT");
        }
    }

    private static void check(List<FieldCondition> conditions, DocumentView view) {
        for (FieldCondition condition : conditions) {
            String field = view.toJson(condition.path());
            if (!condition.holdsFor(field)) {
                String found =
                        field.isEmpty() ? "missing" : field.length() > MAX_QUOTED ? "too long to be shown" : field;
                throw new RefusedChangeException(
                        Failure.CONDITION_FAILED, condition + " does not hold; the field is " + found);
            }
        }
    }
}
