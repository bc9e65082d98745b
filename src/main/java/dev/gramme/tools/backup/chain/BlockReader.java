package dev.gramme.tools.backup.chain;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.ErrorText;
import dev.gramme.tools.backup.chain.TableOfContents.Block;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.DamageException;
import dev.gramme.tools.location.Location;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Reads blocks, and verifies their checksums. It marks each file that it finds damaged. Thread-safe. */
public final class BlockReader implements Closeable {
    /** Adjacent blocks are fetched together, up to this size. */
    private static final int REQUEST_BYTES = 2 << 20;

    /** Version 0.6 wrote a bucket's whole index as one block. Decoding such a block takes five times its size. */
    private static final int LARGE_BLOCK_BYTES = 4 << 20;

    /** Receives the stored bytes of an intact block. */
    interface Receiver {
        void block(Block block, byte[] stored) throws IOException;
    }

    /** Returns the intact bytes of a block whose checksum does not match, or throws the error. */
    private interface Repair {
        byte[] of(Block block, byte[] stored, DamageException error) throws DamageException;
    }

    private final Archive archive;
    private final DamageMarkers markers;
    private final Map<String, Bytes> copies;
    private final ReentrantLock readingLargeBlock;
    private final DownloadCache cache = new DownloadCache();

    public BlockReader(Archive archive) throws IOException {
        this(archive, new DamageMarkers(archive.location()), Map.of(), new ReentrantLock());
    }

    private BlockReader(
            Archive archive, DamageMarkers markers, Map<String, Bytes> copies, ReentrantLock readingLargeBlock) {
        this.archive = archive;
        this.markers = markers;
        this.copies = copies;
        this.readingLargeBlock = readingLargeBlock;
    }

    /** Returns a reader whose {@link #readWithParity} prefers the blocks of a {@link ChainCache}, by their places. */
    BlockReader withCopies(Map<String, Bytes> byPlace) {
        return new BlockReader(archive, markers, byPlace, readingLargeBlock);
    }

    public DamageMarkers markers() {
        return markers;
    }

    /** Avoids repeated downloads, until this reader is closed. */
    public void cacheDownloads() {
        if (archive.location().isRemote()) {
            cache.open();
        }
    }

    /**
     * Reads some blocks of one file, in their order. Returns the errors of the damaged ones.
     *
     * @throws IOException if the storage fails
     */
    List<DamageException> read(List<Block> blocks, Receiver receiver) throws IOException {
        return read(blocks, Map.of(), receiver, (block, stored, error) -> {
            throw error;
        });
    }

    /**
     * Reads blocks that have a {@link Parity}, and delivers them without it. Returns the errors of the repaired ones.
     *
     * @throws DamageException if one is beyond repair
     */
    List<DamageException> readWithParity(List<Block> blocks, Receiver receiver) throws IOException {
        if (blocks.stream().allMatch(block -> block.size() < LARGE_BLOCK_BYTES)) {
            return readAndRepair(blocks, receiver);
        }
        readingLargeBlock.lock();
        try {
            return readAndRepair(blocks, receiver);
        } finally {
            readingLargeBlock.unlock();
        }
    }

    private List<DamageException> readAndRepair(List<Block> blocks, Receiver receiver) throws IOException {
        List<DamageException> repaired = new ArrayList<>();
        Repair byParity = (block, stored, error) -> {
            markers.add(block.file());
            repaired.add(error);
            return Parity.repair(Arrays.copyOf(stored, block.size()), block::matches)
                    .orElseThrow(() -> error);
        };
        List<DamageException> lost =
                read(blocks, copies, (block, stored) -> receiver.block(block, Parity.strip(stored)), byParity);
        if (!lost.isEmpty()) {
            throw lost.getFirst();
        }
        return repaired;
    }

    private List<DamageException> read(List<Block> blocks, Map<String, Bytes> known, Receiver receiver, Repair repair)
            throws IOException {
        List<DamageException> damage = new ArrayList<>();
        ByteBuffer fetched = ByteBuffer.allocate(0);
        for (int i = 0; i < blocks.size(); i++) {
            Block block = blocks.get(i);
            try {
                byte[] stored = fetched.hasRemaining() ? null : cached(block, known);
                if (stored == null) {
                    fetched = fetched.hasRemaining() ? fetched : ByteBuffer.wrap(fetch(blocks, i));
                    stored = new byte[Math.min(block.size(), fetched.remaining())];
                    fetched.get(stored);
                }
                if (!block.matches(stored)) {
                    String finding = stored.length < block.size() ? "its end is missing" : "a checksum does not match";
                    stored = repair.of(block, stored, damaged(block, finding, null));
                }
                cache.put(block, stored);
                receiver.block(block, stored);
            } catch (DamageException e) {
                markers.add(block.file());
                damage.add(e);
            } catch (MalformedException e) {
                markers.add(block.file());
                damage.add(damaged(block, String.valueOf(e.getMessage()), e));
            }
        }
        return damage;
    }

    private byte @Nullable [] cached(Block block, Map<String, Bytes> known) throws IOException {
        return known.get(block.place()) instanceof Bytes copy && block.matches(copy.array())
                ? copy.array()
                : cache.get(block);
    }

    /** Fetches a block, and in a download also those that follow it without a gap. */
    private byte[] fetch(List<Block> blocks, int first) throws IOException {
        Block block = blocks.get(first);
        Location location = archive.location();
        long end = block.end();
        for (Block next : blocks.subList(first + 1, blocks.size())) {
            if (!location.isRemote() || next.offset() != end || next.end() - block.offset() > REQUEST_BYTES) {
                break;
            }
            end = next.end();
        }
        try {
            return location.read(DataFiles.FOLDER + block.file(), block.offset(), (int) (end - block.offset()));
        } catch (IOException e) {
            if (isDamage(e)) {
                throw damaged(
                        block,
                        e instanceof NoSuchFileException
                                ? "the file is missing"
                                : "it can't be read: " + ErrorText.describe(e),
                        e);
            }
            throw e;
        }
    }

    /** Whether the failure of a read concerns only that file, as a bad sector does, and not the way to the storage. */
    public boolean isDamage(IOException failure) {
        return failure instanceof DamageException
                || failure instanceof NoSuchFileException
                || (!archive.location().isRemote() && !(failure instanceof FileSystemException));
    }

    byte[] unpack(Block block, byte[] stored) throws DamageException {
        return archive.unpack(stored, block.place());
    }

    DamageException damaged(Block block, String finding, @Nullable Throwable cause) {
        return new DamageException(archive.location().describe(DataFiles.FOLDER + block.file()), finding, cause);
    }

    @Override
    public void close() throws IOException {
        cache.close();
    }
}
