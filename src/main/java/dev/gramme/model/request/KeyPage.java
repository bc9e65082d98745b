package dev.gramme.model.request;

import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One replica's answer to a listing: a page of the names that it holds in one partition and {@link KeyRange}, without
 * deleted and expired ones. The coordinator merges the pages of several replicas into a {@link ListOutcome}.
 *
 * @param keys in the order of the range, without duplicates
 * @param last the last name that was looked at, if others may follow it; null at the end of the range. Nothing is said
 *     of the names behind it
 */
public record KeyPage(List<ListedKey> keys, @Nullable FullName last) {
    public static final KeyPage EMPTY = new KeyPage(List.of(), null);

    public KeyPage {
        keys = List.copyOf(keys);
    }

    /**
     * @param certain whether all siblings are values ({@link dev.gramme.model.version.Visibility#VISIBLE}); otherwise
     *     only a read tells whether the key is there
     * @param digest a hash of the state, by which the replicas' answers are compared; 0 if unknown, as is usual for
     *     keys that are not records
     * @param state null unless it was asked for and has a digest
     */
    public record ListedKey(
            FullName name,
            boolean certain,
            long digest,
            @Nullable VersionSet state) {
        public ListedKey(FullName name, boolean certain) {
            this(name, certain, 0, null);
        }

        public ListedKey nameOnly() {
            return new ListedKey(name, certain);
        }
    }

    public long nameBytes() {
        return keys.stream()
                .mapToLong(key -> key.name().key().size() + key.name().sort().size())
                .sum();
    }

    public boolean hasRecords() {
        return (last != null && last.isRecord())
                || keys.stream().anyMatch(key -> key.name().isRecord());
    }

    public boolean hasDigestsOfPlainKeys() {
        return keys.stream().anyMatch(key -> key.digest() != 0 && !key.name().isRecord());
    }
}
