package dev.gramme.sim.checks;

import dev.gramme.model.document.DocumentState;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Version;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.clients.ItemClient;
import dev.gramme.sim.history.StrongOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks that an item of an always-writable table has each acknowledged update of an {@link ItemClient} once in the
 * end, and none that has failed.
 */
public final class ItemUpdatesCountOnce {
    private final SortedMap<Key, List<StrongOperation>> updates = new TreeMap<>();

    public void add(Key key, StrongOperation update) {
        updates.computeIfAbsent(key, first -> new ArrayList<>()).add(update);
    }

    /** Call this once the cluster has converged. */
    public List<String> check(SimCluster cluster) {
        List<String> findings = new ArrayList<>();
        updates.forEach((key, all) -> {
            Version value = DocumentState.resolve(cluster.mergedState(key), ConflictPolicy.MERGE)
                    .latestValue();
            Set<String> names = ItemClient.namesIn(
                    value == null
                            ? Item.EMPTY
                            : StoredItems.decode(value.content().value()));
            for (StrongOperation update : all) {
                if (names.remove(update.name()) ? !update.mayHaveActed() : update.isDecided()) {
                    findings.add(key + " contradicts " + update);
                }
            }
            names.forEach(strange -> findings.add(key + " has " + strange));
        });
        return findings;
    }
}
