package dev.gramme.sim.tables;

import dev.gramme.model.ring.Key;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.history.Excuse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Once the deletion of a table is acknowledged, no new request is served from its bucket. Until a table is deleted, it
 * has all its acknowledged items.
 */
public final class NamesReachLiveTables {
    private final SimCluster cluster;
    private final List<String> findings = new ArrayList<>();
    private final Map<String, Long> deletedNanos = new TreeMap<>();
    /** The acknowledged puts. No key is written twice. */
    private final Map<Key, ItemRequest> puts = new TreeMap<>();

    public NamesReachLiveTables(SimCluster cluster) {
        this.cluster = cluster;
    }

    void deleted(String bucket) {
        deletedNanos.putIfAbsent(bucket, cluster.timeline().nowNanos());
    }

    void answered(ItemRequest request, boolean isWrite) {
        boolean isLate = deletedNanos.getOrDefault(request.key.bucket(), Long.MAX_VALUE) < request.beganNanos;
        judge(!isLate, () -> request.excuseForDeletedTable(isWrite), () -> request + " was served by a deleted table");
    }

    void put(ItemRequest request) {
        answered(request, true);
        puts.put(request.key, request);
    }

    /** @param read began after the put of its item was acknowledged, if this table has had that put */
    void read(ItemRequest read, boolean isFound) {
        answered(read, false);
        if (puts.get(read.key) instanceof ItemRequest put) {
            judge(isFound, () -> excuseForMissing(put, read), () -> read + " has missed the item");
        }
    }

    private static @Nullable Excuse excuseForMissing(ItemRequest put, ItemRequest read) {
        if (read.isTableDeleted() && read.excuseForDeletedTable(false) instanceof Excuse excuse) {
            return excuse;
        }
        return put.table.isAlwaysWritable() && read.mayMissHolders() ? Excuse.SLOPPY_QUORUM : put.excuseForLoss();
    }

    /** Checks the items of the live tables. Call it before each deletion, and at the end. */
    void checkItems(String prefix) {
        puts.values().stream()
                .filter(put -> put.key.bucket().startsWith(prefix)
                        && !deletedNanos.containsKey(put.key.bucket())
                        && !put.isTableDeleted())
                .forEach(put ->
                        judge(put.isItemStored(), put::excuseForLoss, () -> put + " was acknowledged and is lost"));
    }

    private void judge(boolean holds, Supplier<@Nullable Excuse> excuse, Supplier<String> finding) {
        if (cluster.history().tally().judges(getClass(), holds ? null : excuse.get()) && !holds) {
            findings.add(finding.get());
        }
    }

    public List<String> findings() {
        checkItems(TableBuckets.PREFIX);
        return findings;
    }
}
