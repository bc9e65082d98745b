package dev.gramme.cli.backup;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Hashes;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file with the records of one partition: eight magic bytes, then pages ({@link BackupPage}), each preceded by its
 * length in four bytes. The last page is marked as the last.
 *
 * <p>The file's name contains the root of the Merkle tree over its records. So a finished file never changes, and
 * partitions with equal content have files of the same name.
 *
 * <p>A file of changes holds the records of those leaves of that tree that a later backup found changed. They replace
 * the same leaves in the file of the whole partition. It begins with other magic bytes and a bit for each leaf, and its
 * name contains a part of its SHA-256.
 */
final class BackupFile {
    /** The largest valid page: a full page and one more state. With N = 1, a value may have up to 1 GiB. */
    private static final int MAX_PAGE_BYTES = (1 << 30) + (16 << 20);

    private static final byte[] MAGIC = "GRAMMEB1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] MAGIC_OF_CHANGES = "GRAMMEC1".getBytes(StandardCharsets.US_ASCII);
    private static final int BITS_BYTES = MerkleTree.LEAVES / Byte.SIZE;
    private static final int HASH_DIGITS = 16;
    private static final Pattern NAME = Pattern.compile("p[0-9]{4,}-([0-9a-f]{16})[.]gb");

    private BackupFile() {}

    /** A summary of a complete file. */
    record Facts(String name, long records, long bytes, String sha256, LeafTotals leaves) {
        long root() {
            return leaves.root();
        }
    }

    static String name(int partition, long root) {
        return String.format(Locale.ROOT, "p%04d-%016x.gb", partition, root);
    }

    /** Returns the root in a file's name; 0 if it has none. */
    static long root(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches() ? Long.parseUnsignedLong(matcher.group(1), 16) : 0;
    }

    static String nameOfChanges(int partition, String sha256) {
        return String.format(Locale.ROOT, "p%04d-%s.changes", partition, sha256.substring(0, HASH_DIGITS));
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
    private static BitSet readHeader(InputStream in) throws IOException {
        byte[] magic = in.readNBytes(MAGIC.length);
        if (Arrays.equals(magic, MAGIC)) {
            return new BitSet();
        }
        byte[] bits = Arrays.equals(magic, MAGIC_OF_CHANGES) ? in.readNBytes(BITS_BYTES) : new byte[0];
        if (bits.length < BITS_BYTES) {
            throw new MalformedException("it is not a backup file");
        }
        return BitSet.valueOf(bits);
    }

    /** Returns which leaves a file of changes replaces. */
    static BitSet replacedLeaves(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return readHeader(in);
        } catch (MalformedException e) {
            throw damaged(file, e);
        }
    }

    private static IOException damaged(Path file, MalformedException what) {
        return new IOException(file + " is damaged: " + what.getMessage(), what);
    }

    /** Receives the pages of a file. */
    interface Pages {
        void page(BackupPage page, byte[] bytes) throws IOException;
    }

    /**
     * Reads and checks a whole file: the checksum of each page, the encoding of each state, the partition of each key,
     * and that the last page is there.
     *
     * @throws IOException naming the file and what is wrong with it
     */
    static Facts read(Path file, int partition, int partitions, Pages pages) throws IOException {
        LeafTotals leaves = new LeafTotals();
        long records = 0;
        try (DigestInputStream hashed = new DigestInputStream(
                        new BufferedInputStream(Files.newInputStream(file)), Hashes.digest("SHA-256"));
                DataInputStream in = new DataInputStream(hashed)) {
            BitSet replaced = readHeader(in);
            boolean complete = false;
            while (!complete) {
                byte[] bytes = nextPage(in);
                BackupPage page = BackupPage.decode(bytes);
                if (!page.states()) {
                    throw new MalformedException("a page lacks the states of its records");
                }
                for (Message.KeyState each : page.records()) {
                    if (each.key().token().partition(partitions) != partition) {
                        throw new MalformedException(each.key() + " does not belong to partition " + partition);
                    }
                    if (!replaced.isEmpty()
                            && !replaced.get(MerkleTree.leafOf(each.key().token(), partitions))) {
                        throw new MalformedException(each.key() + " does not belong to the leaves that it replaces");
                    }
                    leaves.add(each, partitions);
                }
                records += page.records().size();
                pages.page(page, bytes);
                complete = page.complete();
            }
            if (in.read() >= 0) {
                throw new MalformedException("there is more data after the last page");
            }
            return new Facts(
                    file.getFileName().toString(), records, Files.size(file), hex(hashed.getMessageDigest()), leaves);
        } catch (MalformedException e) {
            throw damaged(file, e);
        }
    }

    /** Returns a file's SHA-256 in hexadecimal digits. */
    static String sha256(Path file) throws IOException {
        try (DigestInputStream hashed = new DigestInputStream(Files.newInputStream(file), Hashes.digest("SHA-256"))) {
            hashed.transferTo(OutputStream.nullOutputStream());
            return hex(hashed.getMessageDigest());
        }
    }

    static String hex(MessageDigest digest) {
        return HexFormat.of().formatHex(digest.digest());
    }

    private static byte[] nextPage(DataInputStream in) throws IOException {
        byte[] length = in.readNBytes(Integer.BYTES);
        int bytes = length.length < Integer.BYTES ? -1 : ByteBuffer.wrap(length).getInt();
        if (bytes < 0 || bytes > MAX_PAGE_BYTES) {
            throw new MalformedException("the length of a page is missing or wrong");
        }
        // A damaged length must not make this read the rest of the file into memory.
        byte[] page = bytes > in.available() ? new byte[0] : in.readNBytes(bytes);
        if (page.length < bytes) {
            throw new MalformedException("the end of the file is missing");
        }
        return page;
    }

    /**
     * Fsyncs a directory. Windows shares and some other network file systems can't do that.
     *
     * @return whether it was done
     */
    static boolean fsync(Path directory) {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
            return true;
        } catch (IOException notHere) {
            return false;
        }
    }

    /** Ignores a page, for callers that only check a file. */
    static void ignore(BackupPage page, byte[] bytes) {}
}
