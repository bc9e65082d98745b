package dev.gramme.storage.record;

import dev.gramme.storage.directory.FaultyDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;

/** Finds the bytes of an MVStore file that describe its newest version, and that none of our checksums covers. */
final class MetadataBytes {
    private static final int BLOCK_BYTES = 4 << 10;
    private static final int HEADER_BYTES = 128;

    private MetadataBytes() {}

    /** Returns the offsets of the last chunk's header and footer, and of all pages of the layout and meta maps. */
    static int[] of(Path path, RecordFile.Extent version) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        BitSet found = new BitSet();
        FaultyDisk disk = new FaultyDisk();
        int headerOffset = Math.toIntExact(version.block() * BLOCK_BYTES);
        // A store without open maps reads nothing else.
        disk.reading = (file, place) -> {
            int offset = Math.toIntExact(place);
            boolean isPage = offset != headerOffset && bytes.get(offset) == 0;
            found.set(offset, offset + (isPage ? bytes.getInt(offset) : HEADER_BYTES));
            return null;
        };
        try (ReadOnlyStoreFile file = ReadOnlyStoreFile.open(path, version, disk)) {
            file.openStore();
        }
        return found.stream().toArray();
    }
}
