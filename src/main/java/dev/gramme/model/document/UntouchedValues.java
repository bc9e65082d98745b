package dev.gramme.model.document;

import java.util.HashSet;
import java.util.Set;

/**
 * Counts the values of a stored document that a change leaves alone, while the document is being parsed. Once they
 * exceed the limit, the change must be refused, and the rest of the document need not be read.
 */
public final class UntouchedValues {
    private final boolean isLimited;

    /** Making an object replaces a value, but leaves the fields of an existing object alone. */
    private final Set<String> made = new HashSet<>();

    private final Set<String> changed = new HashSet<>();
    private int count;

    public UntouchedValues(Change change) {
        this.isLimited = !change.onlyRemoves();
        for (Operation operation : change.operations()) {
            (operation instanceof Operation.MakeObject ? made : changed).add(operation.path());
        }
    }

    /** @throws RefusedChangeException if there are too many now */
    public void count(Leaf leaf) {
        if (isLimited && !leaf.equals(Leaf.ROOT) && !made.contains(leaf.path()) && !isChanged(leaf.path())) {
            count++;
        }
        if (areTooMany()) {
            throw new RefusedChangeException("the document would have too many values; the limit is "
                    + DocumentLimits.MAX_VALUES + DocumentLimits.WHAT_TO_DO);
        }
    }

    public boolean areTooMany() {
        return count > DocumentLimits.MAX_VALUES;
    }

    private boolean isChanged(String path) {
        return changed.contains(path) || (!path.isEmpty() && isChanged(Leaf.parentOf(path)));
    }
}
