package dev.gramme.model.document;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The leaves that a client has not edited, when it reads a document and writes all of it back. {@link DocumentEditor}
 * does not write them again, so concurrent changes to them survive.
 *
 * @param values the paths of the unchanged values
 * @param elements the set elements that the client has kept, each with a hash in place of a long text
 *     ({@link Leaf#trace})
 */
record Unchanged(Set<String> values, Set<Leaf> elements) {
    static final Unchanged NONE = new Unchanged(Set.of(), Set.of());

    static Unchanged of(List<Leaf> written, ReadDocument read) {
        Map<String, String> valuesRead = read.values();
        Unchanged unchanged = new Unchanged(new HashSet<>(), new HashSet<>());
        for (Leaf leaf : written) {
            if (leaf.isElement()) {
                unchanged.elements.add(leaf.trace());
            } else if (ReadDocument.comparable(leaf).equals(valuesRead.get(leaf.path()))) {
                unchanged.values.add(leaf.path());
            }
        }
        // Another client may have made a set of an array since. Its elements then have the dot of the array.
        Set<Part.Id> arrays = read.parts()
                .filter(part -> part.leaf().isValue() && unchanged.contains(part.leaf()))
                .map(Unchanged::fieldAndDot)
                .collect(Collectors.toSet());
        read.parts()
                .filter(part -> part.leaf().isElement() && arrays.contains(fieldAndDot(part)))
                .forEach(part -> unchanged.elements.add(part.leaf().trace()));
        return unchanged;
    }

    private static Part.Id fieldAndDot(Part part) {
        return new Part.Id(Leaf.value(part.leaf().path(), ""), part.written().dot());
    }

    boolean contains(Leaf leaf) {
        return leaf.isValue() ? values.contains(leaf.path()) : elements.contains(leaf.trace());
    }
}
