package dev.gramme.sim.disk;

import dev.gramme.model.ring.NodeId;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageMemory;
import dev.gramme.storage.settings.StorageSettings;
import java.nio.file.Path;
import java.util.List;

/**
 * The limits of the {@link RealEngine} in one boot. Most are so small that a few seconds of writes reach them. The
 * sizes of the memtables and of the kept log follow from that of a segment.
 *
 * @param maxOpenFiles of the process, of which the partition files get a quarter
 */
record EngineLimits(StorageSettings settings, int maxOpenFiles) {
    /** So long that at durability {@code interval} only the records that demand it are fsynced. */
    private static final int INTERVAL_MILLIS = 60_000;

    static EngineLimits draw(Path directory, int partitions, Durability durability, Randomness dice) {
        long segmentBytes = dice.pick(List.of(4 << 10, 4 << 10, 16 << 10, 16 << 10, 128 << 10, 4 << 20));
        StorageMemory memory = new StorageMemory(
                /* stateCacheBytes= */ dice.pick(List.of(0, 16 << 10, 256 << 10, 8 << 20)),
                /* openFileBytes= */ dice.pick(List.of(1 << 10, 256 << 10)),
                /* unflushedBytes= */ dice.pick(List.of(32 * segmentBytes, 256L << 20)),
                /* queuedBytes= */ dice.pick(List.of(2 << 10, 64 << 10, 64 << 20)));
        StorageSettings settings = new StorageSettings(
                directory,
                new NodeId("n1"),
                "test",
                partitions,
                /* replicas= */ 3,
                durability,
                INTERVAL_MILLIS,
                /* loops= */ 1 + dice.below(3),
                memory,
                segmentBytes,
                /* maxQueuedMutations= */ dice.pick(List.of(4, 64, 32_768)),
                /* minFreeBytes= */ dice.pick(List.of(0, 256 << 10)));
        return new EngineLimits(settings, dice.pick(List.of(8, Integer.MAX_VALUE, Integer.MAX_VALUE)));
    }
}
