package dev.gramme.protocol.strong.model;

import java.util.HashSet;
import java.util.Set;

/**
 * Checks what clients are told. The versions in their answers form one chain without forks, no answer is older than one
 * that came before its request began, and each operation has one result.
 *
 * @param latest the end of the chain
 * @param refused the operations that were answered with a refusal
 */
record History(Version latest, Set<Integer> refused) {
    static final History EMPTY = new History(Version.NONE, Set.of());

    /** @param before the latest version when the request began */
    History answered(Operation operation, Version before, Version version) {
        checkIncludes(version, before);
        Version end = latest.includes(version) ? latest : version;
        checkIncludes(end, latest);
        Set<Integer> allRefused = new HashSet<>(refused);
        Version result = version.madeBy(operation.number());
        if (operation.kind() != Operation.Kind.READ && (result == null || result.isRefusal())) {
            allRefused.add(operation.number());
        }
        Set<Integer> seen = new HashSet<>();
        for (Version each = end; each.replaced() != null; each = each.replaced()) {
            if (!seen.add(each.operation()) || (!each.isRefusal() && allRefused.contains(each.operation()))) {
                throw new Violation("operation " + each.operation() + " has two results in [" + end + "]");
            }
        }
        return new History(end, allRefused);
    }

    static void checkIncludes(Version found, Version answered) {
        if (!found.includes(answered)) {
            throw new Violation("a request finds [" + found + "] after the answer [" + answered + "]");
        }
    }
}
