package dev.gramme.sim.faults;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.index.Entries;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Flips bits in the stored values of a node. */
final class BitFlips {
    private BitFlips() {}

    private static final int MAX_FLIPS = 8;

    /**
     * Flips bits in files, after their checksums were made. A node that reads such a state notices. Only states whose
     * newest state is durable and has a value are hit.
     */
    static void flipStoredBits(SimNode node, Randomness dice) {
        List<Map.Entry<Key, VersionSet>> records = recordsWithValues(node);
        dice.shuffle(records);
        int flips = Math.min(records.size(), 1 + dice.below(MAX_FLIPS));
        for (Map.Entry<Key, VersionSet> record : records.subList(0, flips)) {
            Key key = record.getKey();
            node.note("has a bit flip in its record of " + key);
            VersionSet read =
                    flipped(record.getValue(), dice.pick(record.getValue().values()), dice);
            node.disk().corruptStates().add(node.cluster().partitionOf(key), key, read);
        }
        // A read may fail on such a state and get its file quarantined before the checker's next poll.
        node.cluster().reachableQuorums().observe();
    }

    /**
     * Flips bits in memory, before a checksum is made. So the node stores a wrong value and can't notice. Spares the
     * statuses of background deletes: nobody could say what such a delete was to do.
     */
    static void flipMemoryBits(SimNode node, Randomness dice) {
        List<Map.Entry<Key, VersionSet>> records = recordsWithValues(node);
        records.removeIf(record -> record.getKey().bucket().equals(BackgroundDeletes.STATUSES.bucket())
                || Bucket.hasDocuments(record.getKey())
                || Bucket.isAboutIndexes(record.getKey())
                || Bucket.isStrong(record.getKey()));
        dice.shuffle(records);
        int flips = Math.min(records.size(), 1 + dice.below(MAX_FLIPS));
        for (Map.Entry<Key, VersionSet> record : List.copyOf(records.subList(0, flips))) {
            Key key = record.getKey();
            Version victim = dice.pick(record.getValue().values());
            node.note("has stored another value of " + key + " as " + victim.dot() + " than was written");
            node.cluster().history().ledger().markAltered(victim.dot());
            VersionSet kept = flipped(record.getValue(), victim, dice);
            node.disk().corruptSilently(new Mutation.SetState(node.cluster().partitionOf(key), key, kept));
        }
    }

    private static List<Map.Entry<Key, VersionSet>> recordsWithValues(SimNode node) {
        List<Map.Entry<Key, VersionSet>> records = new ArrayList<>();
        DiskContents durable = node.disk().durable();
        for (int partition : durable.partitionsWithStates()) {
            for (Map.Entry<Key, VersionSet> record :
                    durable.partition(partition).entrySet()) {
                VersionSet visible = node.disk().visible().state(record.getKey());
                if (!record.getValue().values().isEmpty()
                        && !record.getValue().hasStubs()
                        && !Entries.isHidden(record.getKey().bucket())
                        && visible.equals(record.getValue())) {
                    records.add(record);
                }
            }
        }
        return records;
    }

    /** Returns the state with one bit of one value flipped. */
    private static VersionSet flipped(VersionSet state, Version victim, Randomness dice) {
        List<Version> siblings = new ArrayList<>(state.siblings());
        siblings.replaceAll(sibling -> sibling.equals(victim) ? flipped(sibling, dice) : sibling);
        return new VersionSet(state.context(), siblings, state.replaced());
    }

    private static Version flipped(Version version, Randomness dice) {
        Content content = version.content();
        byte[] value = content.value().array().clone();
        value[dice.below(value.length)] ^= (byte) (1 << dice.below(8));
        Content other = new Content(
                content.tombstone(),
                Bytes.of(value),
                content.contentType(),
                content.metadata(),
                content.idempotencyKey(),
                content.expiresMillis());
        return new Version(version.dot(), version.time(), other, version.contiguous());
    }
}
