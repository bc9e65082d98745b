package dev.gramme.storage.file;

import dev.gramme.model.version.FoldedCrc;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import java.util.zip.CRC32C;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;

/**
 * Stores byte arrays, in unsigned order, as the keys and values of an MVMap. MVStore writes all keys of a page in one
 * call, and all values of a leaf page in another. Each call adds a CRC32C, because MVStore checks no page, and a
 * damaged key could hide others from a binary search.
 */
public final class ByteArrayType extends BasicDataType<byte[]> {
    public static final ByteArrayType BYTES = new ByteArrayType(length -> length);
    /**
     * Keys that count as short, so that inner pages have many children however long the keys are. Otherwise long keys
     * would make the tree deep, and each lookup would pass through more pages.
     */
    static final ByteArrayType PAGE_KEYS = new ByteArrayType(length -> 0);
    /**
     * Values that count as larger than a page, so that each gets a page of its own. MVStore reads whole pages, so
     * reading one block of an SSTable would otherwise read its neighbours too.
     */
    static final ByteArrayType PAGES = new ByteArrayType(length -> length + (16 << 10));

    /** More keys than any page has, so that a damaged count can't allocate memory for a billion. */
    private static final int MAX_KEYS = 1 << 16;
    /** An array's header and the reference to it. */
    private static final int OVERHEAD_BYTES = 24;

    private final IntUnaryOperator countedBytes;

    /** @param countedBytes by its length, the size with which an array counts when MVStore splits pages */
    private ByteArrayType(IntUnaryOperator countedBytes) {
        this.countedBytes = countedBytes;
    }

    @Override
    public int compare(byte[] a, byte[] b) {
        return Arrays.compareUnsigned(a, b);
    }

    @Override
    public int getMemory(byte[] bytes) {
        return OVERHEAD_BYTES + countedBytes.applyAsInt(bytes.length);
    }

    @Override
    public void write(WriteBuffer out, byte[] bytes) {
        out.putVarInt(bytes.length).put(bytes);
    }

    @Override
    public void write(WriteBuffer out, Object storage, int count) {
        int start = out.position();
        super.write(out, storage, count);
        out.putInt(crc(out.getBuffer(), start, out.position(), count));
    }

    @Override
    public byte[] read(ByteBuffer in) {
        int length = DataUtils.readVarInt(in);
        if (length < 0 || length > in.remaining()) {
            throw new IllegalStateException(
                    "a page has an entry of " + length + " bytes, but only " + in.remaining() + " bytes are left");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    @Override
    public void read(ByteBuffer in, Object storage, int count) {
        int start = in.position();
        super.read(in, storage, count);
        int expected = crc(in, start, in.position(), count);
        if (in.getInt() != expected) {
            throw new IllegalStateException("a page of " + count + " entries fails its checksum");
        }
    }

    @Override
    public byte[][] createStorage(int size) {
        if (size > MAX_KEYS) {
            throw new IllegalStateException("a page claims to have " + size + " entries");
        }
        return new byte[size][];
    }

    private static int crc(ByteBuffer buffer, int start, int end, int count) {
        CRC32C crc = new CRC32C();
        // The count lies in the page's header, outside these bytes, so it is added to the checksum.
        crc.update(count);
        crc.update(count >>> 8);
        // Not slice(): the buffer may be at its limit while it is being written.
        ByteBuffer part = buffer.duplicate();
        part.limit(end).position(start);
        FoldedCrc.update(crc, part);
        return (int) crc.getValue();
    }
}
