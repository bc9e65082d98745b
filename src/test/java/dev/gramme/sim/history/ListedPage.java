package dev.gramme.sim.history;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;

/**
 * One page of a listing.
 *
 * @param listing the number of the listing to which it belongs
 * @param last whether the listing is a last one, made when the cluster had converged
 * @param partitions Q
 * @param r R of the request
 */
public record ListedPage(
        int listing,
        boolean last,
        int partition,
        int partitions,
        KeyRange range,
        NodeId asked,
        int r,
        boolean strict,
        long invokedNanos,
        long answeredNanos,
        ListOutcome.Keys page) {
    /** Returns whether the page must show the key if it has a value. */
    public boolean covers(Key key) {
        FullName end = page.last();
        return range.contains(key)
                && key.token().partition(partitions) == partition
                && (end == null || range.order().compare(key.fullName(), end) <= 0);
    }

    public boolean shows(Key key) {
        return page.entries().stream().anyMatch(entry -> entry.name().equals(key.fullName()));
    }

    /** Returns a get that would have to see at least as much as this page. */
    public Read asReadOf(Key key) {
        return new Read("lister", key, asked, r, strict, invokedNanos, answeredNanos, 0, 0, null);
    }

    /** Describes the page for a finding. */
    public String describe() {
        return "the listing of " + range + " in partition " + partition + " through " + asked + " at R=" + r + " from "
                + History.seconds(invokedNanos) + " to " + History.seconds(answeredNanos);
    }
}
