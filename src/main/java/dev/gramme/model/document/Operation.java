package dev.gramme.model.document;

import java.math.BigDecimal;
import java.util.List;

/** One step of a change. The path is that of a {@link Leaf}. */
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

    /** @param elements each as compact JSON */
    record Add(String path, List<String> elements) implements Operation {}

    /** @param elements each as compact JSON */
    record Discard(String path, List<String> elements) implements Operation {}

    /** @param elements each as compact JSON */
    record Append(String path, List<String> elements) implements Operation {}
}
