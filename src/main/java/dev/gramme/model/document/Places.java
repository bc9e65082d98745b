package dev.gramme.model.document;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An index of parts by their fields, and by their {@linkplain RepeatedParts#place places}. */
record Places(Map<String, List<Part>> byPath, Map<Leaf, List<Part>> byPlace) {
    static Places of(List<Part> parts) {
        return new Places(
                parts.stream().collect(Collectors.groupingBy(part -> part.leaf().path())),
                parts.stream().collect(Collectors.groupingBy(part -> RepeatedParts.place(part.leaf()))));
    }

    /** Returns the parts of the leaf's field, apart from other elements. An array may be a value or elements. */
    Stream<Part> rivalsOf(Leaf leaf) {
        return switch (leaf.kind()) {
            case VALUE -> byPath.getOrDefault(leaf.path(), List.of()).stream();
            case ELEMENT -> Stream.concat(inPlaceOf(leaf), inPlaceOf(Leaf.value(leaf.path(), "")));
            case APPENDED -> inPlaceOf(leaf);
        };
    }

    Stream<Part> inPlaceOf(Leaf leaf) {
        return byPlace.getOrDefault(RepeatedParts.place(leaf), List.of()).stream();
    }
}
