package dev.gramme.model.document;

import java.math.BigDecimal;
import java.util.List;

/**
 * One step of a {@link Change}, which {@link DocumentEditor} applies. Paths have the form that {@link Leaf} describes.
 */
sealed interface Operation {
    String path();

    /**
     * Replaces everything at the path and within it.
     *
     * @param leaves empty to remove it
     * @param isWrittenBack whether a client has read the document, changed some of it, and now writes it back. Then the
     *     leaves that it has not changed stay as they are, also if others have removed them since
     */
    record Write(String path, List<Leaf> leaves, boolean isWrittenBack) implements Operation {}

    /** Makes the field an object, unless it is one. */
    record MakeObject(String path) implements Operation {}

    record Increment(String path, BigDecimal amount) implements Operation {}

    /**
     * Adds elements to a set.
     *
     * @param elements each as compact JSON
     */
    record Add(String path, List<String> elements) implements Operation {}

    /**
     * Removes elements from a set or a list.
     *
     * @param elements each as compact JSON
     */
    record Discard(String path, List<String> elements) implements Operation {}

    /**
     * Appends elements to a list.
     *
     * @param elements each as compact JSON
     */
    record Append(String path, List<String> elements) implements Operation {}
}
