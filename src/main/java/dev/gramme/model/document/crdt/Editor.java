package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.DocumentLimits;
import dev.gramme.model.document.JsonReader;
import dev.gramme.model.document.Leaf;
import dev.gramme.model.document.Numbers;
import dev.gramme.model.document.Operation;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.document.crdt.Part.Kind;
import dev.gramme.model.json.JsonValues;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns a client's {@link Change} into an {@link Edit}, and refuses it if the document does not allow it. A PUT becomes
 * the difference from what its client has read. An editor serves one change, and does not alter what the tree shows.
 */
final class Editor {
    /** The kind of value that the document is. */
    enum Use {
        DOCUMENT,
        /** An item of a DynamoDB table, whose lists are single values even if their elements are distinct objects. */
        ITEM,
        /** A value of a strong bucket. Nothing is concurrent there, so adding what is present changes nothing. */
        PLAIN
    }

    private final Field root;
    private final PathCache<Field> fields;
    private final Set<String> checkedParents = new HashSet<>();
    private final Stamp stamp;
    private final Use use;
    private final Attempts attempts;
    private final Map<String, Long> latestPast;
    private final Edit edit = Edit.empty();
    private final Set<At<Kind>> marks = new HashSet<>();
    private final Map<String, Set<Long>> discarded = new HashMap<>();

    /** @param root the document as the change has seen it */
    Editor(Field root, Stamp stamp, Use use, Document document) {
        this.root = root;
        this.fields = PathCache.of(root);
        this.stamp = stamp;
        this.use = use;
        this.attempts = document.attempts;
        this.latestPast = document.pastIncrements.latestOf(stamp.dot().actor());
    }

    /** @throws RefusedChangeException if the document does not allow the change */
    Edit editOf(Change change) {
        for (Operation operation : change.operations()) {
            if (operation instanceof Operation.Discard discard) {
                discard(discard.path(), discard.elements());
            }
        }
        for (Operation operation : change.operations()) {
            switch (operation) {
                case Operation.Write write -> write(write);
                case Operation.MakeObject object -> makeObject(object.path());
                case Operation.Increment increment -> increment(increment.path(), increment.amount());
                case Operation.Add add -> add(add.path(), add.elements());
                case Operation.Append append -> {
                    checkArray(append.path(), "nothing can be appended to it");
                    addElements(append.path(), Kind.APPENDED, append.elements(), /* isCounted= */ true);
                }
                case Operation.Discard done -> {}
            }
        }
        return edit;
    }

    private void write(Operation.Write write) {
        String path = write.path();
        checkParents(path);
        if (write.leaves().isEmpty()) {
            edit.removals().add(new Removal.All(path));
        } else if (write.isReadModifyWrite()) {
            compare(path, root, Sent.of(path, write.leaves()));
        } else {
            set(path, Sent.of(path, write.leaves()));
        }
    }

    private void set(String path, Sent sent) {
        edit.removals().add(new Removal.All(path));
        enter(path);
        write(path, sent);
    }

    private void write(String path, Sent sent) {
        if (sent.isObject()) {
            mark(path, Kind.OBJECT);
            sent.fields.forEach((name, field) -> write(Leaf.within(path, name), field));
        } else if (!sent.isArray()) {
            edit.writes().add(new At<>(path, new Part(Kind.VALUE, stamp, sent.text)));
        } else if (setOf(sent) instanceof List<String> members) {
            mark(path, Kind.SET);
            writeElements(path, Kind.MEMBER, members, /* isCounted= */ sent.text.isEmpty());
        } else {
            edit.writes().add(new At<>(path, new Part(Kind.ARRAY, stamp, sent.text)));
        }
    }

    /** Returns null if the array is one value. */
    private @Nullable List<String> setOf(Sent array) {
        return array.text.isEmpty() ? array.strings : membersOf(array.text);
    }

    private @Nullable List<String> membersOf(String array) {
        // The first element mostly tells that a long array need not be parsed.
        List<String> elements =
                use == Use.DOCUMENT && "\"{]".indexOf(array.charAt(1)) >= 0 ? JsonReader.elements(array) : null;
        return elements != null && Sent.isSet(elements) ? elements : null;
    }

    /** Objects are compared by field, and sets and lists by element. Unchanged parts are not written again. */
    private void compare(String path, Field read, Sent sent) {
        Shown old = Shown.of(read);
        if (!sent.isObject()) {
            boolean isKept = old.type() != Shown.Type.OBJECT
                    && JsonValues.identity(old.json()).equals(JsonValues.identity(sent.json()));
            if (!isKept && !(sent.isArray() && old.isArray() && compareElements(path, read, sent))) {
                set(path, sent);
            }
        } else if (old.type() == Shown.Type.OBJECT || (old.type() == Shown.Type.ABSENT && !sent.fields.isEmpty())) {
            if (sent.fields.isEmpty() && read.hasFields()) {
                enter(path);
                mark(path, Kind.OBJECT);
            }
            read.children().forEach((name, field) -> {
                if (!sent.fields.containsKey(name) && !field.isEmpty()) {
                    edit.removals().add(new Removal.All(Leaf.within(path, name)));
                }
            });
            sent.fields.forEach((name, field) -> compare(Leaf.within(path, name), read.child(name), field));
        } else {
            set(path, sent);
        }
    }

    /** Returns false, and does nothing, if the array is one value. */
    private boolean compareElements(String path, Field read, Sent sent) {
        List<String> wanted = sent.elements();
        if (wanted.size() > DocumentLimits.MAX_VALUES) {
            return false;
        }
        // Versions before 1.0 have stored sets of objects as one value.
        if (!Shown.isEditedByElement(read) && membersOf(Shown.of(read).json()) == null) {
            return false;
        }
        List<Part> old = Shown.elements(read);
        int firstRemoval = edit.removals().size();
        int firstWrite = edit.writes().size();
        List<Long> hashes = wanted.stream().map(Part::hashOf).toList();
        Map<Long, Integer> counts = new HashMap<>();
        hashes.forEach(hash -> counts.merge(hash, 1, Integer::sum));
        Map<Long, Integer> kept = removeSurplus(path, old, counts);

        boolean isList = old.stream().anyMatch(part -> part.kind() == Kind.APPENDED);
        List<String> added = new ArrayList<>();
        List<String> appended = new ArrayList<>();
        for (int i = 0; i < wanted.size(); i++) {
            if (kept.merge(hashes.get(i), -1, Integer::sum) < 0) {
                (isList || counts.getOrDefault(hashes.get(i), 0) > 1 ? appended : added).add(wanted.get(i));
            }
        }
        if (!added.isEmpty() || !appended.isEmpty()) {
            addElements(path, Kind.MEMBER, added, /* isCounted= */ sent.text.isEmpty());
            addElements(path, Kind.APPENDED, appended, /* isCounted= */ sent.text.isEmpty());
        }
        if (!hashesAfter(path, read, firstRemoval, firstWrite).equals(hashes)) {
            enter(path);
            mark(path, Kind.LIST);
            edit.writes().add(new At<>(path, new Part(Kind.ORDER, stamp, Shown.orderOf(hashes))));
        }
        return true;
    }

    /** Returns how many of each element stay. */
    private Map<Long, Integer> removeSurplus(String path, List<Part> old, Map<Long, Integer> wanted) {
        Map<Long, Integer> kept = new HashMap<>();
        SortedSet<Long> gone = new TreeSet<>();
        for (Part part : old) {
            if (kept.getOrDefault(part.hash(), 0) < wanted.getOrDefault(part.hash(), 0)) {
                kept.merge(part.hash(), 1, Integer::sum);
            } else if (wanted.containsKey(part.hash())) {
                edit.removals().add(new Removal.One(path, part.kind(), part.dot(), part.index(), part.hash()));
            } else {
                gone.add(part.hash());
            }
        }
        if (!gone.isEmpty()) {
            edit.removals().add(new Removal.Elements(path, gone));
        }
        return kept;
    }

    /** Returns the elements that an array would show after the latest steps of this edit. */
    private List<Long> hashesAfter(String path, Field read, int firstRemoval, int firstWrite) {
        Field trial = new Field();
        trial.at(path).parts.addAll(read.parts);
        CausalContext all = CausalContext.EMPTY;
        for (Part part : read.parts) {
            all = all.withUpTo(part.dot());
        }
        new Edit(
                        edit.removals().subList(firstRemoval, edit.removals().size()),
                        edit.writes().subList(firstWrite, edit.writes().size()),
                        List.of())
                .applyToParts(trial, all, List::of, removed -> {});
        return Shown.elements(trial.at(path)).stream().map(Part::hash).toList();
    }

    private void makeObject(String path) {
        if (Shown.of(fields.at(path)).type() != Shown.Type.OBJECT) {
            set(path, new Sent());
        }
    }

    private void increment(String path, BigDecimal amount) {
        checkParents(path);
        Field field = fields.at(path);
        Shown shown = Shown.of(field);
        String text = shown.type() == Shown.Type.ABSENT ? "0" : shown.json();
        if (!Numbers.isCountable(text)) {
            throw refused(
                    path,
                    "-0123456789".indexOf(text.charAt(0)) >= 0
                            ? "it is too long to be incremented, with more than " + Numbers.MAX_DIGITS
                                    + " digits before or after the point. Replace it with set"
                            : "it can't be incremented");
        }
        if (!Numbers.fits(Numbers.parse(text).add(amount))) {
            throw new RefusedChangeException(Leaf.describe(path) + " would have more than " + Numbers.MAX_DIGITS
                    + " digits before or after the point");
        }
        Dot dot = stamp.dot();
        Run last = field.counter.lastOf(dot.actor());
        Run.Point from = last == null ? new Run.Point(dot.counter() - 1, BigDecimal.ZERO) : last.to();
        // The actor's latest increment may be missing from its run, because it was a retry. Keep the gap open.
        if (last != null
                && (attempts.hasAnyAfter(last.lastDot()) || latestPast.getOrDefault(path, 0L) > from.counter())) {
            from = new Run.Point(dot.counter() - 1, from.total());
        }
        enter(path);
        Run.Point to = new Run.Point(dot.counter(), from.total().add(amount));
        edit.increments().add(new At<>(path, new Run(dot.actor(), from, to)));
    }

    /**
     * An element that the set has is written again, so that it survives a concurrent discard. One that was appended is
     * skipped, or the array would show it twice.
     */
    private void add(String path, List<String> elements) {
        checkArray(path, "it has no elements");
        Set<Long> skipped = fields.at(path).parts.stream()
                .filter(part -> part.kind() == Kind.APPENDED || (use == Use.PLAIN && part.kind() == Kind.MEMBER))
                .map(Part::hash)
                .collect(Collectors.toCollection(HashSet::new));
        skipped.removeAll(discarded.getOrDefault(path, Set.of()));
        List<String> added = elements.stream()
                .filter(element -> skipped.add(Part.hashOf(element)))
                .toList();
        addElements(path, Kind.MEMBER, added, /* isCounted= */ true);
    }

    private void discard(String path, List<String> elements) {
        Field parent = root;
        String parentPath = "";
        for (String name : Leaf.names(path)) {
            if (!parent.hasFields() && Shown.of(parent).isArray()) {
                throw refused(parentPath, "it has no fields");
            }
            parent = parent.child(name);
            parentPath = Leaf.within(parentPath, name);
        }
        if (!parent.isEmpty()) {
            checkArray(path, "it has no elements");
            // From now on a PUT compares this array by element.
            if (!Shown.isEditedByElement(parent)) {
                mark(path, Kind.LIST);
            }
        }
        SortedSet<Long> hashes = elements.stream().map(Part::hashOf).collect(Collectors.toCollection(TreeSet::new));
        discarded.put(path, hashes);
        edit.removals().add(new Removal.Elements(path, hashes));
    }

    private void addElements(String path, Kind kind, List<String> elements, boolean isCounted) {
        enter(path);
        mark(path, Kind.LIST);
        writeElements(path, kind, elements, isCounted);
    }

    private void writeElements(String path, Kind kind, List<String> elements, boolean isCounted) {
        for (int i = 0; i < elements.size(); i++) {
            edit.writes().add(new At<>(path, new Part(kind, stamp, i, elements.get(i), isCounted)));
        }
    }

    /** Marks the objects around a field, so that they stay even if a concurrent change removes them. */
    private void enter(String path) {
        String parent = path;
        while (!parent.isEmpty()) {
            parent = Leaf.parentOf(parent);
            if (!mark(parent, Kind.OBJECT)) {
                return;
            }
        }
    }

    /** Returns false if this change has written the mark before. */
    private boolean mark(String path, Kind kind) {
        return marks.add(new At<>(path, kind)) && edit.writes().add(new At<>(path, new Part(kind, stamp, "")));
    }

    private void checkArray(String path, String reason) {
        checkParents(path);
        Field field = fields.at(path);
        boolean isObject = field.hasFields() || field.has(Kind.OBJECT);
        if (isObject
                || !(field.isEmpty()
                        || Shown.isEditedByElement(field)
                        || Shown.of(field).isArray())) {
            throw refused(path, reason);
        }
    }

    /** Checks that the fields on the way to a path are objects, or missing. */
    private void checkParents(String path) {
        String parent = Leaf.parentOf(path);
        if (path.isEmpty() || !checkedParents.add(parent)) {
            return;
        }
        checkParents(parent);
        Field field = fields.at(parent);
        // A merge patch may have made an object of it.
        if (!marks.contains(new At<>(parent, Kind.OBJECT))
                && !field.has(Kind.OBJECT)
                && !field.hasFields()
                && !field.isEmpty()) {
            throw refused(parent, "it has no fields");
        }
    }

    private RefusedChangeException refused(String path, String reason) {
        String kind = switch (Shown.of(fields.at(path)).json().charAt(0)) {
            case '{' -> "an object";
            case '[' -> "an array";
            case '"' -> "a text";
            case 't', 'f' -> "true or false";
            case 'n' -> "null";
            default -> "a number";
        };
        return new RefusedChangeException(Leaf.describe(path) + " is " + kind + ": " + reason);
    }
}
