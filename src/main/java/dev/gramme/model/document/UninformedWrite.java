package dev.gramme.model.document;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Corrects a PUT of a whole document that a node had to apply without knowing the version that the client had read, as
 * happens in a network partition. Such a write is called <em>uninformed</em>. The node could not tell which fields the
 * client had edited, so it rewrote all of them, and removed whatever the client had read. {@link Document#merge} calls
 * {@link #settled} when more becomes known.
 *
 * <p>A document that learns what the client had read carries out the write again. Parts that the client had not changed
 * stay as they are then, also if others have changed or removed them since. If somebody has removed a part that was
 * rewritten, the original is removed too.
 */
final class UninformedWrite {
    private final Document document;
    private final RecentChanges.Group write;
    private final Stamp stamp;
    private final RepeatedParts repeated;

    UninformedWrite(Document document, RecentChanges.Group write, RepeatedParts repeated) {
        this.document = document;
        this.write = write;
        this.stamp = new Stamp(write.dot(0), write.time());
        this.repeated = repeated;
    }

    /** Returns the change as a node carries it out that does not know all that the client has read. */
    static Document.Stamped of(Document.Stamped change) {
        return new Document.Stamped(change.change().written(false), change.stamp());
    }

    /** Returns the document after the write was carried out again. */
    Document settled() {
        List<Part> own = document.parts().stream()
                .filter(part -> part.written().equals(stamp))
                .toList();
        Document before = withoutWrite();
        ReadDocument read = before.readBy(write.read());
        List<Leaf> leaves = own.stream().map(Part::leaf).toList();
        Change change = Change.put(leaves).written(document.knows(write.read()));
        DocumentEditor editor = new DocumentEditor(before, read);
        try {
            editor.apply(new Document.Stamped(change, stamp));
        } catch (RefusedChangeException e) {
            // Some of what the client has read was forgotten.
            return document;
        }
        Document after = editor.done(document.context(), document.changes());
        return withRemovals(after, own, read);
    }

    /** Returns the document without the write's parts, and with all that its client had read. */
    private Document withoutWrite() {
        ReadDocument read = document.readBy(write.read());
        Map<Leaf, Leaf> texts = new HashMap<>();
        document.parts().stream()
                .filter(Part::isLive)
                .forEach(part -> texts.put(part.leaf().trace(), part.leaf()));
        List<Part> parts = new ArrayList<>(document.parts().size());
        for (Part part : document.parts()) {
            if (part.written().equals(stamp)) {
                continue;
            }
            Part one = part.withoutRemovals(removal -> isCopy(part, removal)
                    || removal.by().equals(stamp)
                            && !removal.written().equals(part.written().dot()));
            Part original = one.withoutRemovals(removal -> removal.by().equals(stamp));
            one = read.contains(original) ? original : one;
            parts.add(one.isLive() ? new Part(texts.getOrDefault(one.leaf(), one.leaf()), one.written()) : one);
        }
        List<Tally> tallies = document.tallies().stream()
                .map(tally -> {
                    Tally original = tally.withoutResetsBy(stamp.dot());
                    return original.isReadIn(read.seen()) ? original : tally;
                })
                .toList();
        return new Document(document.context(), parts, tallies, document.changes());
    }

    /** Whether the part was removed because it is a copy, which a retried change has written at another node. */
    private boolean isCopy(Part part, Removal removal) {
        return !removal.by().equals(part.written()) && repeated.isSameChange(removal.by(), part.written());
    }

    /**
     * Carries over the removals that other changes have made of the write's parts. A part that was written again keeps
     * its own. One that has turned out to be unchanged passes them to the original, and is itself marked as removed.
     *
     * @param own the parts of the write's earlier result
     */
    private Document withRemovals(Document after, List<Part> own, ReadDocument read) {
        Map<Part.Id, Part> before = new HashMap<>();
        own.forEach(part -> before.put(
                part.id(), part.withoutRemovals(removal -> removal.by().equals(stamp))));
        List<Part> parts = new ArrayList<>(after.parts());
        parts.replaceAll(part -> {
            Part known = before.remove(part.id());
            return known == null ? part : part.merge(known);
        });
        List<Tally> tallies = new ArrayList<>(after.tallies());
        for (Part unchanged : before.values()) {
            for (Removal removal : unchanged.removals()) {
                if (!repeated.isSameChange(removal.by(), stamp)) {
                    parts.replaceAll(part -> read.contains(part) && isSame(part.leaf(), unchanged.leaf())
                            ? part.with(new Removal(removal.by(), stamp.dot()))
                            : part);
                    tallies.replaceAll(
                            tally -> tally.path().equals(unchanged.leaf().path())
                                    ? tally.resetBy(removal.by().dot(), read.seen(), tally.lastKnownIn(read.seen()))
                                    : tally);
                }
            }
            parts.add(unchanged.removedBy(stamp));
        }
        return Document.of(after.context(), parts, tallies, after.changes());
    }

    private static boolean isSame(Leaf one, Leaf other) {
        return one.isElement() || other.isElement()
                ? one.trace().equals(other.trace())
                : one.path().equals(other.path());
    }
}
