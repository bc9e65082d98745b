package dev.gramme.client.cache;

import java.util.Comparator;
import java.util.List;

/**
 * A result as {@link EntryWriter} has written it.
 *
 * @param comparators those that are code, such as lambdas. The JSON refers to them by their index
 * @param hasSecrets whether a field is set that must not reach the cluster
 */
record Entry(String json, List<Comparator<?>> comparators, boolean hasSecrets) {
    Entry(String json) {
        this(json, List.of(), false);
    }

    boolean isLocal() {
        return hasSecrets || !comparators.isEmpty();
    }
}
