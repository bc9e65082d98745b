package dev.gramme.tools.backup.chain;

import dev.gramme.tools.backup.chain.TableOfContents.Block;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps downloaded blocks in a temporary file, because a restore reads each up to three times: to verify it, to send
 * it, and to read it back. The blocks stay encrypted, and take at most a quarter of the free space. Without room,
 * they are simply downloaded again. Thread-safe.
 */
final class DownloadCache implements Closeable {
    private static final int SHARE_OF_FREE_SPACE = 4;
    /** Each takes about 150 bytes of heap. So many blocks hold 50 GB of states. */
    private static final int MAX_BLOCKS = 200_000;

    private final Map<Block, Long> offsets = new HashMap<>();
    private @Nullable FileChannel file;
    private long maxBytes;

    /** Until this is called, the cache keeps nothing. */
    synchronized void open() {
        try {
            Path path = Files.createTempFile("gramme-restore-", ".blocks");
            maxBytes = path.toFile().getUsableSpace() / SHARE_OF_FREE_SPACE;
            file = FileChannel.open(
                    path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException readOnly) {
            maxBytes = 0;
        }
    }

    synchronized void put(Block block, byte[] stored) {
        try {
            if (file != null
                    && offsets.size() < MAX_BLOCKS
                    && !offsets.containsKey(block)
                    && file.size() + stored.length <= maxBytes) {
                long offset = file.size();
                Channels.newOutputStream(file.position(offset)).write(stored);
                offsets.put(block, offset);
            }
        } catch (IOException full) {
            maxBytes = 0;
        }
    }

    synchronized byte @Nullable [] get(Block block) throws IOException {
        Long offset = offsets.get(block);
        return file == null || offset == null
                ? null
                : Channels.newInputStream(file.position(offset)).readNBytes(block.size());
    }

    @Override
    public synchronized void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
