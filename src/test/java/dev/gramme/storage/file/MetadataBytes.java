package dev.gramme.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.storage.directory.FaultyDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.h2.mvstore.DataUtils;

/** Finds the bytes of an MVStore file that describe its newest version, and that none of our checksums covers. */
public final class MetadataBytes {
    private static final int BLOCK_BYTES = 4 << 10;
    private static final int HEADER_BYTES = 128;

    private MetadataBytes() {}

    /** Returns the offset of a byte of the chunk's number, in the first pointer of the layout map's root. */
    public static int chunkInLayoutPointer(Path path, StateFile.FileVersion version) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        int chunk = Math.toIntExact(version.block() * BLOCK_BYTES);
        String header = new String(bytes.array(), chunk, 200, StandardCharsets.ISO_8859_1);
        long root = Long.parseLong(header.replaceFirst("(?s).*?root:(\\w+).*", "$1"), 16);
        // The page begins with its length, a check value, its number, its map, its count of keys and its type.
        bytes.position(chunk + DataUtils.getPageOffset(root) + Integer.BYTES + Short.BYTES);
        IntStream.range(0, 3).forEach(field -> DataUtils.readVarInt(bytes));
        assertThat((int) bytes.get()).isEqualTo(DataUtils.PAGE_TYPE_NODE);
        return bytes.position() + 1;
    }

    /** Returns the offsets of the last chunk's header and footer, and of all pages of the layout and meta maps. */
    static int[] of(Path path, StateFile.FileVersion version) throws IOException {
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
