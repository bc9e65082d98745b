package dev.gramme.tools.backup.source;

import dev.gramme.protocol.backup.KeyFilter;
import java.util.List;

/**
 * A request to a node's {@code /v1/backup} for one page of a partition. {@link PageClient} sends it alone or in a
 * batch.
 *
 * @param part the kind of page: {@code root} or {@code leaves} of the Merkle tree, {@code digests} or {@code states} of
 *     the keys, the states in a {@code snapshot}, or {@code hints}
 * @param leaves the ranges of Merkle leaves whose keys are wanted; empty for all
 * @param after the position of the page in its partition; empty for the first one
 */
record PageRequest(int partition, String part, String leaves, KeyFilter only, String after) {
    static PageRequest of(int partition, String part) {
        return new PageRequest(partition, part, "", KeyFilter.Kind.ALL, "");
    }

    PageRequest next(String position) {
        return new PageRequest(partition, part, leaves, only, position);
    }

    /** Whether the answer is short as a rule: anything but the keys of a whole partition. */
    boolean isSmall() {
        return !leaves.isEmpty()
                || only instanceof KeyFilter.Tokens
                || !List.of("states", "snapshot", "digests").contains(part);
    }

    /** The path of this request alone. */
    String path() {
        return "/v1/backup/" + partition + "?part=" + part + optional("&leaves=", leaves)
                + optional("&only=", only.text()) + optional("&after=", after);
    }

    /** The parameter for this request in one for several pages. */
    String parameter() {
        return "page=" + partition + "/" + part + "/" + leaves + "/" + after + optional("/", only.text());
    }

    private static String optional(String prefix, String value) {
        return value.isEmpty() ? "" : prefix + value;
    }
}
