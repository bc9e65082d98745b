package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.DocumentLimits;
import dev.gramme.model.document.ExpiryRule;
import dev.gramme.model.document.FieldCondition;
import dev.gramme.model.document.JsonReader;
import dev.gramme.model.document.Leaf;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.document.UntouchedValues;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import java.util.List;
import java.util.SortedMap;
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
        return changed(value, Change.of(patch));
    }

    private static Bytes changed(@Nullable Content value, Change change) {
        Document document = new Document();
        if (value != null) {
            apply(document, Change.put(leavesOf(value, change)));
        }
        change.conditions().forEach(condition -> check(condition, document.root));
        Edit edit = apply(document, change);
        Bytes json = Bytes.utf8(Shown.of(document.root).json());
        if (!change.onlyRemoves()) {
            Limits.check(document.root, json, json.size(), List.of(edit));
        }
        return json;
    }

    private static Edit apply(Document document, Change change) {
        long number = document.latestTime + 1;
        Stamp stamp = new Stamp(new Dot(1, number), number);
        Edit edit = new Editor(document.root, stamp, Editor.Use.PLAIN, document).editOf(change);
        Lifetime.Request expiry = new Lifetime.Request(ExpiryRule.KEEP, Lifetime.NEVER, 0, Lifetime.NEVER);
        document.apply(
                new Entry(new Receipt(0, (short) 0, stamp), document.context, expiry, edit, Entry.Undo.NONE),
                document.context);
        return edit;
    }

    /**
     * Returns the value after a change. As in a CRDT document, its metadata stays.
     *
     * @param hasTtl whether the request itself names a time to live
     */
    public static Content patched(@Nullable Content before, Action.Patch patch, boolean hasTtl) {
        Change change = Change.of(patch);
        Bytes json = changed(before, change);
        if (json.isEmpty()) {
            return Content.delete().withIdempotencyKey(patch.idempotencyKey());
        }
        long millis = before == null
                ? patch.expiresMillis()
                : change.expiryRule(hasTtl, patch.expiresMillis()).after(before.expiresMillis(), patch.expiresMillis());
        SortedMap<String, String> metadata = before == null ? patch.metadata() : before.metadata();
        return new Content(/* tombstone= */ false, json, JSON, metadata, patch.idempotencyKey(), millis);
    }

    /** A strong bucket takes any JSON, so the value may be far too large, and is refused while it is parsed. */
    private static List<Leaf> leavesOf(Content value, Change change) {
        UntouchedValues untouched = new UntouchedValues(change);
        try {
            List<Leaf> leaves = JsonReader.leaves(value.value(), untouched::count);
            DocumentLimits.checkNesting(leaves.stream().map(Leaf::path));
            return leaves;
        } catch (RefusedChangeException e) {
            throw untouched.areTooMany()
                    ? e
                    : RefusedChangeException.notJson(
                            e.isTooLarge() ? " within the limits (" + e.getMessage() + ")" : "");
        }
    }

    private static void check(FieldCondition condition, Field root) {
        String field = jsonAt(condition.path(), root);
        if (!condition.holdsFor(field)) {
            String found = field.isEmpty() ? "missing" : field.length() > MAX_QUOTED ? "too long to be shown" : field;
            throw new RefusedChangeException(
                    Failure.CONDITION_FAILED, condition + " does not hold; the field is " + found);
        }
    }

    /** Unlike an operation, a condition may address an element of an array. */
    private static String jsonAt(String path, Field root) {
        Field field = root;
        String reached = "";
        for (String name : Leaf.names(path)) {
            Shown shown = Shown.of(field);
            if (shown.isArray()) {
                return JsonReader.within(shown.json(), reached, path);
            }
            field = field.child(name);
            reached = Leaf.within(reached, name);
        }
        return Shown.of(field).json();
    }
}
