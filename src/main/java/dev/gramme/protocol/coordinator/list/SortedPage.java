package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.table.ItemPositions;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Turns the owners' {@linkplain ItemPositions positions} into a page of a {@linkplain ListCommand.Sorted sorted
 * listing}. The positions only say which items to read. Each item then takes the place that its value gives it.
 *
 * <p>In a strong table, one owner may have missed an item's last write, and another may have accepted a later one that
 * never takes effect. Neither then has the item's position. So the positions of a majority count only if its owners
 * hold the same versions. Those of all owners always do.
 *
 * <p>In an always-writable table, merging two increments gives an item a position that it has at no owner. So the
 * positions count only if the owners hold the same versions.
 */
final class SortedPage {
    private final ListCommand.Sorted command;
    private final KeyRange range;
    private final List<ListReply.Sorted> replies;
    private final KeyPage positions;
    private final SequencedSet<FullName> toRead = new LinkedHashSet<>();

    SortedPage(ListCommand.Sorted command, List<ListReply> replies) {
        this.command = command;
        this.range = command.keys().range();
        this.replies = replies.stream()
                .filter(ListReply.Sorted.class::isInstance)
                .map(ListReply.Sorted.class::cast)
                .toList();
        this.positions = KeyPageMerge.merge(
                this.replies.stream().map(this::pageOf).toList(),
                range.order(),
                command.keys().limit());

        positions.keys().forEach(position -> toRead.add(ItemPositions.nameAt(position.name())));
    }

    static ListRequest request(long id, long ring, ListCommand.Sorted command, ClusterState cluster) {
        ListCommand.Keys keys = command.keys();
        return new ListRequest.Sorted(
                id,
                keys.partition(),
                ring,
                keys.range(),
                keys.limit(),
                command.attribute(),
                isMerged(keys.range(), cluster));
    }

    /** Whether the table is always-writable, so that a read merges the owners' versions of an item. */
    private static boolean isMerged(KeyRange range, ClusterState cluster) {
        return cluster.bucket(range.bucket()).policy() != ConflictPolicy.STRONG;
    }

    private KeyPage pageOf(ListReply.Sorted reply) {
        List<KeyPage.ListedKey> all = reply.positions().stream()
                .map(position -> new KeyPage.ListedKey(new FullName(range.prefix(), position), /* certain= */ false))
                .toList();
        return new KeyPage(
                all, reply.hasMore() && !all.isEmpty() ? all.getLast().name() : null);
    }

    /**
     * Whether {@link #itemsToRead} has all items that belong in the page. A single reply means that R is 1, so there
     * are no versions to merge. A digest covers the versions of all items of the partition key; 0 means that the owner
     * does not know it, which proves no agreement.
     */
    boolean isReliable(ClusterState cluster) {
        int owners = cluster.view().ring().owners(command.partition()).size();
        return (!isMerged(range, cluster) && replies.size() >= owners)
                || replies.size() == 1
                || replies.stream()
                        .allMatch(reply -> reply.digest() != 0
                                && reply.digest() == replies.getFirst().digest());
    }

    KeyPage itemsToRead() {
        return new KeyPage(
                toRead.stream()
                        .map(name -> new KeyPage.ListedKey(name, /* certain= */ false))
                        .toList(),
                null);
    }

    /** @param read the values of {@link #itemsToRead}, which may end early */
    ListOutcome arrange(ListOutcome.Keys read) {
        FullName end = read.last() instanceof FullName lastRead ? reachedWith(lastRead) : positions.last();

        List<ListOutcome.Entry> page = new ArrayList<>();
        for (ListOutcome.Entry item : read.entries()) {
            Bytes json = Objects.requireNonNull(item.value()).latestValue();
            FullName position = ItemPositions.ofStored(item.name(), json, command.attribute());
            // The item may have changed since its position was listed. If it now lies outside the page, leave it out.
            if (position != null
                    && range.contains(position)
                    && (end == null || range.order().compare(position, end) <= 0)) {
                page.add(new ListOutcome.Entry(position, item.value()));
            }
        }
        page.sort(Comparator.comparing(ListOutcome.Entry::name, range.order()));
        return new ListOutcome.Keys(page, end);
    }

    /** Returns the last position up to which all items were read. */
    private FullName reachedWith(FullName lastRead) {
        Set<Bytes> unread = toRead.reversed().stream()
                .takeWhile(name -> !name.equals(lastRead))
                .map(FullName::sort)
                .collect(Collectors.toCollection(TreeSet::new));

        return positions.keys().stream()
                .map(KeyPage.ListedKey::name)
                .takeWhile(position ->
                        !unread.contains(ItemPositions.nameAt(position).sort()))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }
}
