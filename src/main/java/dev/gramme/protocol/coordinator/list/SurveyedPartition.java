package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.ListReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The owners that a {@link SurveyOperation} may ask about one partition, and the pages that they have sent. */
final class SurveyedPartition {
    private final int needed;
    private final List<NodeId> candidates;
    private final List<NodeId> awaited = new ArrayList<>(2);
    private final List<ListReply.Page> pages = new ArrayList<>(2);
    private int asked;

    /** @param candidates best first */
    SurveyedPartition(int needed, List<NodeId> candidates) {
        this.needed = needed;
        this.candidates = candidates;
    }

    /** Whether it lacks pages, and may still get them. */
    boolean isOpen() {
        return pages.size() < needed && pages.size() + awaited.size() + candidates.size() - asked >= needed;
    }

    /**
     * Returns one more owner to ask, which is awaited from now on; null if none is needed or left, or if the remaining
     * ones could not make up R anyway.
     *
     * @param overdue the nodes whose pages are no longer expected, though they count if they come
     */
    @Nullable
    NodeId nextOwner(Set<NodeId> overdue) {
        int expected = pages.size();
        for (NodeId owner : awaited) {
            expected += overdue.contains(owner) ? 0 : 1;
        }
        if (expected >= needed || asked == candidates.size() || !isOpen()) {
            return null;
        }
        awaited.add(candidates.get(asked++));
        return awaited.getLast();
    }

    /** @param page null if the owner has none to give */
    void answered(NodeId owner, ListReply.@Nullable Page page) {
        if (awaited.remove(owner) && page != null) {
            pages.add(page);
        }
    }

    /** Returns what a {@link ListOperation} would; null if pages are missing, or if that needs gets or more pages. */
    @Nullable
    ListOutcome outcome(ListCommand.Page command, boolean needsStates) {
        if (pages.size() < needed) {
            return null;
        }
        if (!(command instanceof ListCommand.Keys keys)) {
            return pages.getFirst() instanceof ListReply.Buckets sizes ? new ListOutcome.Buckets(sizes.page()) : null;
        }
        List<KeyPage> listed = new ArrayList<>(pages.size());
        boolean isEmpty = true;
        for (ListReply.Page page : pages) {
            // A page that names its last key was cut short, so the partition has more keys than a survey brings.
            if (!(page instanceof ListReply.Keys reply) || reply.page().last() != null) {
                return null;
            }
            listed.add(reply.page());
            isEmpty &= reply.page().keys().isEmpty();
        }
        if (isEmpty) {
            return new ListOutcome.Keys(List.of(), null);
        }
        return needsStates ? null : namesIfAgreed(listed, keys);
    }

    private static @Nullable ListOutcome namesIfAgreed(List<KeyPage> pages, ListCommand.Keys command) {
        // A key is certain if all pages agree that it has a value. Any other needs a get, which a survey doesn't do.
        KeyPage merged = KeyPageMerge.merge(pages, command.range().order(), Integer.MAX_VALUE);
        if (!merged.keys().stream().allMatch(KeyPage.ListedKey::certain)
                || !command.memory().take(merged.nameBytes())) {
            return null;
        }
        return new ListOutcome.Keys(
                merged.keys().stream()
                        .map(key -> new ListOutcome.Entry(key.name(), null))
                        .toList(),
                null);
    }
}
