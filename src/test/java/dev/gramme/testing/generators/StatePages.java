package dev.gramme.testing.generators;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Splits a map of states into pages, as a store does. */
public final class StatePages {
    private StatePages() {}

    public static ReplicaStore.Page scan(
            SortedMap<Key, VersionSet> keys,
            @Nullable Key after,
            @Nullable Key until,
            int maxBytes,
            int minEntryBytes) {
        List<ReplicaStore.Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Key, VersionSet> entry : (after == null ? keys : keys.tailMap(after)).entrySet()) {
            if (after != null && entry.getKey().equals(after)) {
                continue;
            }
            if (until != null && entry.getKey().compareTo(until) >= 0) {
                break;
            }
            if (!entries.isEmpty() && bytes >= maxBytes) {
                return new ReplicaStore.Page(entries, false);
            }
            bytes += Math.max(minEntryBytes, StateCodec.sizeHint(entry.getValue()));
            entries.add(new ReplicaStore.Entry(entry.getKey(), entry.getValue()));
        }
        return new ReplicaStore.Page(entries, true);
    }

    /** The buckets that follow {@code after}, with exact numbers, one a page. */
    public static BucketPage buckets(SortedMap<Key, VersionSet> keys, String after) {
        SortedMap<String, BucketPage.BucketSize> sizes = new TreeMap<>();
        keys.forEach((key, state) -> {
            if (key.bucket().compareTo(after) > 0) {
                long values = state.values().isEmpty() ? 0 : 1;
                sizes.merge(
                        key.bucket(),
                        new BucketPage.BucketSize(key.bucket(), values, values * StateCodec.sizeHint(state)),
                        (a, b) -> new BucketPage.BucketSize(a.bucket(), a.keys() + b.keys(), a.bytes() + b.bytes()));
            }
        });
        return new BucketPage(sizes.values().stream().limit(1).toList(), sizes.size() <= 1);
    }

    /** A page of the keys in a range, as {@link ReplicaStore#list} returns it. */
    public static KeyPage list(
            SortedMap<Key, VersionSet> keys, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
        return list(keys, range, maxKeys, Integer.MAX_VALUE, withStates, wallMillis);
    }

    /** @param maxExamined includes deleted keys, so a page may be empty although the range goes on */
    public static KeyPage list(
            SortedMap<Key, VersionSet> keys,
            KeyRange range,
            int maxKeys,
            int maxExamined,
            boolean withStates,
            long wallMillis) {
        SortedMap<FullName, VersionSet> inOrder = new TreeMap<>(range.order());
        keys.forEach((key, state) -> {
            if (range.contains(key)) {
                inOrder.put(key.fullName(), state);
            }
        });
        List<KeyPage.ListedKey> listed = new ArrayList<>();
        FullName last = null;
        int examined = 0;
        for (Map.Entry<FullName, VersionSet> entry : inOrder.entrySet()) {
            if (listed.size() == maxKeys || examined++ == maxExamined) {
                return new KeyPage(listed, last);
            }
            last = entry.getKey();
            VersionSet state = entry.getValue();
            Visibility visibility = Visibility.of(state, wallMillis);
            if (visibility != Visibility.HIDDEN) {
                listed.add(new KeyPage.ListedKey(
                        last,
                        visibility == Visibility.VISIBLE,
                        last.isRecord() ? StateDigest.of(state) : 0,
                        last.isRecord() && withStates ? state : null));
            }
        }
        return new KeyPage(listed, null);
    }
}
