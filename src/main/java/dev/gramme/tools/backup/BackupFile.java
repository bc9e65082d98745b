package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.ArchiveReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The format of a backup's data files, and the code that reads and checks them. {@link BackupFileWriter} writes them.
 * Each file has a random name, and never changes.
 *
 * <p>A <em>whole file</em> has all states of one partition: eight magic bytes, then pages of states
 * ({@link BackupPage}), each preceded by its length in four bytes. The last page is marked as the last.
 *
 * <p>A <em>file of changes</em> has only the states in those leaves of the partition's Merkle tree that have changed
 * since a whole file was written. They replace the same leaves of that file. It begins with other magic bytes, and a
 * bit for each leaf that tells whether it is replaced.
 *
 * <p>In backups before format 3, the digits in a file's name are the root of its Merkle tree.
 */
final class BackupFile {
    /** The largest valid page: a full page and one more state. With N = 1, a value may have up to 1 GiB. */
    private static final int MAX_PAGE_BYTES = (1 << 30) + (16 << 20);

    private static final byte[] MAGIC = "GRAMMEB1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] MAGIC_OF_CHANGES = "GRAMMEC1".getBytes(StandardCharsets.US_ASCII);
    private static final int BITS_BYTES = MerkleTree.LEAVES / Byte.SIZE;

    private static final Pattern NAME = Pattern.compile("p[0-9]{4,}-([0-9a-f]{16})[.](gb|changes)");

    private BackupFile() {}

    /**
     * A summary of a complete file.
     *
     * @param plainBytes the size of its pages before compression
     */
    record Facts(String name, long keyCount, long plainBytes, long bytes, String sha256, LeafTotals leaves) {
        long root() {
            return leaves.root();
        }

        /** Returns the manifest's entry for a file of a whole partition. */
        BackupManifest.File entry(int partition) {
            return new BackupManifest.File(
                    partition, name, keyCount, bytes, sha256, Long.toHexString(root()), 0, List.of(), null);
        }
    }

    static String newName(int partition, boolean isWhole) {
        return String.format(
                Locale.ROOT, "p%04d-%016x.%s", partition, new SecureRandom().nextLong(), isWhole ? "gb" : "changes");
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns the root of the Merkle tree over all states that a backup has of a partition; 0 if it is unknown. */
    static long root(BackupManifest.File file) {
        String root = file.changes() == null ? file.root() : file.changes().root();
        if (root != null) {
            return Long.parseUnsignedLong(root, 16);
        }
        Matcher name = NAME.matcher(file.file());
        return name.matches() ? Long.parseUnsignedLong(name.group(1), 16) : 0;
    }

    /** Returns the first bytes of a file. */
    static byte[] header(BitSet replaced) {
        if (replaced.isEmpty()) {
            return MAGIC;
        }
        byte[] header = Arrays.copyOf(MAGIC_OF_CHANGES, MAGIC.length + BITS_BYTES);
        byte[] bits = replaced.toByteArray();
        System.arraycopy(bits, 0, header, MAGIC.length, bits.length);
        return header;
    }

    /** Returns which leaves the file replaces; none if it holds a whole partition. */
    private static BitSet readHeader(ArchiveReader in) throws IOException {
        byte[] magic = in.read(MAGIC.length);
        if (Arrays.equals(magic, MAGIC)) {
            return new BitSet();
        }
        byte[] bits = Arrays.equals(magic, MAGIC_OF_CHANGES) ? in.read(BITS_BYTES) : new byte[0];
        if (bits.length < BITS_BYTES) {
            throw new MalformedException("it is not a backup file");
        }
        return BitSet.valueOf(bits);
    }

    /** Returns which leaves a file of changes replaces. */
    static BitSet replacedLeaves(Archive archive, String name) throws IOException {
        try (ArchiveReader in = archive.open(Manifest.DATA + name)) {
            return readHeader(in);
        } catch (MalformedException e) {
            throw damaged(archive, name, e);
        }
    }

    private static IOException damaged(Archive archive, String name, MalformedException what) {
        return new IOException(
                archive.location().describe(Manifest.DATA + name) + " is damaged: " + what.getMessage(), what);
    }

    /** Receives the pages of a file. */
    interface Pages {
        void page(BackupPage page, byte[] bytes) throws IOException;
    }

    /**
     * Reads a file of either kind to its end, and checks the checksum of each page, the encoding of each state, the
     * partition of each key, and that the last page is there.
     *
     * @throws IOException naming the file and what is wrong with it
     */
    static Facts read(Archive archive, String name, int partition, int partitions, Pages pages) throws IOException {
        LeafTotals leaves = new LeafTotals();
        long keyCount = 0;
        long plainBytes = 0;
        try (ArchiveReader in = archive.open(Manifest.DATA + name)) {
            BitSet replaced = readHeader(in);
            boolean complete = false;
            while (!complete) {
                byte[] bytes = nextPage(in);
                BackupPage page = BackupPage.decode(bytes);
                if (!page.states()) {
                    throw new MalformedException("a page lacks the states of its records");
                }
                for (Message.KeyState each : page.keyStates()) {
                    if (each.key().token().partition(partitions) != partition) {
                        throw new MalformedException(each.key() + " does not belong to partition " + partition);
                    }
                    if (!replaced.isEmpty()
                            && !replaced.get(MerkleTree.leafOf(each.key().token(), partitions))) {
                        throw new MalformedException(each.key() + " does not belong to the leaves that it replaces");
                    }
                    leaves.add(each, partitions);
                }
                keyCount += page.keyStates().size();
                plainBytes += bytes.length;
                pages.page(page, bytes);
                complete = page.complete();
            }
            if (in.read(1).length > 0) {
                throw new MalformedException("there is more data after the last page");
            }
            Archive.Stored stored = in.finish();
            return new Facts(name, keyCount, plainBytes, stored.bytes(), stored.sha256(), leaves);
        } catch (MalformedException e) {
            throw damaged(archive, name, e);
        }
    }

    private static byte[] nextPage(ArchiveReader in) throws IOException {
        byte[] length = in.read(Integer.BYTES);
        int bytes = length.length < Integer.BYTES ? -1 : ByteBuffer.wrap(length).getInt();
        if (bytes < 0 || bytes > MAX_PAGE_BYTES) {
            throw new MalformedException("the length of a page is missing or wrong");
        }
        // A damaged length must not make this read the rest of a large file into memory.
        if (bytes > Runtime.getRuntime().maxMemory() / 3) {
            throw new MalformedException(
                    "the length of a page is wrong, or this process needs a larger heap for its " + Units.bytes(bytes));
        }
        byte[] page = in.read(bytes);
        if (page.length < bytes) {
            throw new MalformedException("the end of the file is missing");
        }
        return page;
    }
}
