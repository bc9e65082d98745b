package dev.gramme.project.released;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.runtime.security.ClusterKeyReader;
import dev.gramme.storage.directory.AtomicFile;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.LogEndMarker;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.log.LogRecovery;
import dev.gramme.storage.log.LoggedDelta;
import dev.gramme.storage.migration.Migration;
import dev.gramme.storage.sstable.PartitionFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Lists what a {@link Listing} can't show, because the opened storage does not tell it: the node's own cluster key, the
 * partition files with the saved clean mark, and the deltas in the commit log.
 */
public final class FileListing {
    private FileListing() {}

    /** Lists the directory {@code arguments[0]} of the node {@code arguments[1]}. */
    public static void main(String[] arguments) throws IOException {
        of(Path.of(arguments[0]), arguments[1]).forEach(System.out::println);
    }

    static List<String> of(Path root, String node) throws IOException {
        List<String> lines = new ArrayList<>();
        Path clusterKey = ClusterKeyReader.ownFile(root);
        if (Files.exists(clusterKey)) {
            lines.add("cluster key " + HexFormat.of().formatHex(Files.readAllBytes(clusterKey)));
        }
        cleanFiles(lines, root);
        keysOfDeltas(root, node).forEach(key -> lines.add("delta of " + key.bucket() + "/" + Listing.text(key.name())));
        return lines;
    }

    private static void cleanFiles(List<String> lines, Path root) throws IOException {
        CleanMark mark = new CleanMark();
        mark.resume(ByteBuffer.wrap(Objects.requireNonNull(AtomicFile.read(root.resolve("erasure"))))
                .getLong());
        try (Stream<Path> files = Files.list(root.resolve("partitions"))) {
            for (Path path : files.sorted().toList()) {
                try (ReadOnlyStoreFile bytes = ReadOnlyStoreFile.open(path, StateFile.FileVersion.UNKNOWN)) {
                    if (PartitionFile.openReadOnly(path, bytes, Release.PARTITIONS) instanceof PartitionFile file
                            && file.isClean(mark)) {
                        lines.add("clean file " + path.getFileName());
                    }
                }
            }
        }
    }

    static List<Key> keysOfDeltas(Path root, String node) throws IOException {
        List<Key> keys = new ArrayList<>();
        LogRecovery.Replay collector = new LogRecovery.Replay() {
            @Override
            public boolean replay(long segment, Mutation mutation) {
                return false;
            }

            @Override
            public boolean replay(long segment, LoggedDelta delta) {
                return keys.add(delta.key());
            }
        };
        try (DataDirectory data = Migration.openDirectory(Listing.settings(root, node), Disk.REAL)) {
            new LogRecovery(
                            Disk.REAL,
                            data.logDirectory(),
                            data.identity().logSalt(),
                            Release.PARTITIONS,
                            LogEndMarker.read(root),
                            collector)
                    .recover(/* firstSegment= */ 0);
        }
        return keys;
    }
}
