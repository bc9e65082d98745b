package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Merges the pages of keys that several owners have sent for the same range, for a {@link ListOperation}. */
final class KeyPageMerge {
    /** One name as the pages list it, and how many of them do. */
    private record Agreement(KeyPage.ListedKey key, int pages) {
        Agreement with(Agreement other) {
            boolean isSame = key.digest() == other.key.digest();
            // Usually one owner sends the state, and the others only its digest. A digest of 0 stands for none.
            VersionSet state = key.state() == null ? other.key.state() : key.state();
            return new Agreement(
                    new KeyPage.ListedKey(
                            key.name(),
                            key.certain() && other.key.certain(),
                            isSame ? key.digest() : 0,
                            isSame ? state : null),
                    pages + other.pages);
        }
    }

    private KeyPageMerge() {}

    /**
     * Returns the union of the pages, as far as all of them reach. If one page ends at {@code k} and another at
     * {@code p}, the result ends at {@code k}, because the first owner has said nothing about later keys.
     *
     * <p>A key is <i>certain</i> to have a value only if every page lists it as certain. Otherwise it may have been
     * deleted, or an owner has missed it, and only a get can tell. A page may also carry the state of a record, or just
     * its digest. The merged page keeps that state only if all pages have the same digest for it.
     */
    static KeyPage merge(List<KeyPage> pages, Comparator<FullName> order, int maxKeys) {
        FullName end = pages.stream()
                .map(KeyPage::last)
                .filter(Objects::nonNull)
                .min(order)
                .orElse(null);
        SortedMap<FullName, Agreement> byName = new TreeMap<>(order);
        for (KeyPage page : pages) {
            for (KeyPage.ListedKey key : page.keys()) {
                if (end == null || order.compare(key.name(), end) <= 0) {
                    byName.merge(key.name(), new Agreement(key, 1), Agreement::with);
                }
            }
        }
        List<KeyPage.ListedKey> keys = new ArrayList<>(Math.min(maxKeys, byName.size()));
        for (Agreement found : byName.values()) {
            // The union can be longer than each page. Cut it, and let the next page begin after its last key.
            if (keys.size() == maxKeys) {
                return new KeyPage(keys, keys.getLast().name());
            }
            keys.add(
                    found.pages == pages.size()
                            ? found.key
                            : new KeyPage.ListedKey(found.key.name(), /* certain= */ false));
        }
        return new KeyPage(keys, end);
    }
}
