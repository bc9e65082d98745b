package dev.gramme.storage.memory;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.Slices;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A pool of memory for byte strings of any length. Each string is a chain of equal cells, so free memory never
 * fragments and nothing has to be moved. The number of its first cell identifies a chain. The pool grows as needed, and
 * does not shrink.
 *
 * <p>Any thread may allocate and free. The user of a chain guards access to its contents.
 *
 * <p>Cells lie in <em>slabs</em>, arrays of about 1 MiB. A cell's number has its slab in the high bits, and its
 * position there in the low {@link #SLAB_BITS}, counted from 1 so that no cell is {@link #NONE}.
 */
public final class Cells {
    /** No cell has this number. */
    static final int NONE = 0;

    static final int CELL_BYTES = 128;
    /** The size of the number of the next cell. */
    private static final int LINK_BYTES = Integer.BYTES;

    private static final int CONTENT_BYTES = CELL_BYTES - LINK_BYTES;
    private static final int SLAB_BITS = 13;
    /** One less than a power of two, so that a slab and its header fit into one of G1's regions. */
    private static final int CELLS_PER_SLAB = (1 << SLAB_BITS) - 1;

    /** The links follow the contents of all cells, so walking a chain seldom misses the CPU's cache. */
    private static final int LINKS_AT = CELLS_PER_SLAB * CONTENT_BYTES;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private volatile byte[][] slabs = new byte[0][];
    private volatile long usedBytes;
    /** The chain of all free cells. */
    private int free = NONE;

    /** The size of all cells that are in use. */
    public long usedBytes() {
        return usedBytes;
    }

    /** How much memory a chain with that many bytes takes. */
    static long footprint(int bytes) {
        return (long) cellsFor(bytes) * CELL_BYTES;
    }

    private static int cellsFor(int bytes) {
        return Math.max(1, Math.ceilDiv(bytes, CONTENT_BYTES));
    }

    /** Returns a chain with room for that many bytes. Its contents are undefined. */
    synchronized int allocate(int bytes) {
        int first = NONE;
        int last = NONE;
        for (int left = cellsFor(bytes); left > 0; left--) {
            if (free == NONE) {
                addSlab();
            }
            if (last == NONE) {
                first = free;
            } else {
                link(last, free);
            }
            last = free;
            free = next(free);
        }
        link(last, NONE);
        usedBytes += footprint(bytes);
        return first;
    }

    private void addSlab() {
        byte[][] more = Arrays.copyOf(slabs, slabs.length + 1);
        more[slabs.length] = new byte[CELLS_PER_SLAB * CELL_BYTES];
        int base = slabs.length << SLAB_BITS;
        slabs = more;
        for (int cell = base + CELLS_PER_SLAB; cell > base; cell--) {
            link(cell, free);
            free = cell;
        }
    }

    synchronized void free(int chain) {
        int last = chain;
        long cells = 1;
        for (; next(last) != NONE; last = next(last)) {
            cells++;
        }
        link(last, free);
        free = chain;
        usedBytes -= cells * CELL_BYTES;
    }

    /** Makes a chain as long as that many bytes need. It keeps its number, and the contents of its remaining cells. */
    void resize(int chain, int bytes) {
        int last = chain;
        int left = cellsFor(bytes) - 1;
        for (; left > 0 && next(last) != NONE; left--) {
            last = next(last);
        }
        if (left > 0) {
            link(last, allocate(left * CONTENT_BYTES));
        } else if (next(last) != NONE) {
            free(next(last));
            link(last, NONE);
        }
    }

    /** @param at must lie in the first cell */
    int getInt(int chain, int at) {
        return (int) INT.get(slab(chain), content(chain) + at);
    }

    void setInt(int chain, int at, int value) {
        INT.set(slab(chain), content(chain) + at, value);
    }

    void write(int chain, int at, byte[] bytes) {
        copy(chain, at, bytes, 0, bytes.length, /* intoChain= */ true);
    }

    /** Walks the chain only once, however many ranges there are. */
    void write(int chain, int at, Slices bytes) {
        int cell = chain;
        int position = at;
        for (Slices range = bytes; range != null; range = range.next()) {
            if (range.length() > 0) {
                cell = copy(cell, position, range.array(), range.offset(), range.length(), /* intoChain= */ true);
                // The offset behind the last byte within its cell. It may be the cell's end, because no further cell
                // may exist.
                position = (position + range.length() - 1) % CONTENT_BYTES + 1;
            }
        }
    }

    byte[] read(int chain, int at, int length) {
        byte[] bytes = new byte[length];
        read(chain, at, bytes, length);
        return bytes;
    }

    void read(int chain, int at, byte[] into, int length) {
        copy(chain, at, into, 0, length, /* intoChain= */ false);
    }

    /**
     * Returns a reader of that part of a chain without copying it; null unless the cells up to its end are adjacent.
     * The reader is valid until the chain is changed or freed.
     */
    @Nullable
    ByteReader readInPlace(int chain, int at, int length) {
        for (int cell = chain, end = CONTENT_BYTES; end < at + length; cell++, end += CONTENT_BYTES) {
            if (next(cell) != cell + 1) {
                return null;
            }
        }
        return new ByteReader(slab(chain), content(chain) + at, length);
    }

    /** Returns the cell of the last byte that it has copied. */
    private int copy(int chain, int at, byte[] bytes, int offset, int length, boolean intoChain) {
        int last = chain;
        int skip = at;
        for (int done = 0, cell = chain; done < length; cell = next(cell)) {
            int from = content(cell) + skip;
            int room = CONTENT_BYTES - skip;
            // Adjacent cells are copied together.
            for (; room < length - done && next(cell) == cell + 1; cell++) {
                room += CONTENT_BYTES;
            }
            // The room is negative while the offset lies in a later cell.
            skip = Math.max(0, -room);
            int part = Math.min(length - done, room);
            if (part <= 0) {
                continue;
            }
            if (intoChain) {
                System.arraycopy(bytes, offset + done, slab(cell), from, part);
            } else {
                System.arraycopy(slab(cell), from, bytes, offset + done, part);
            }
            done += part;
            last = cell;
        }
        return last;
    }

    /** Compares {@code bytes} with that part of a chain, as unsigned bytes. */
    int compare(byte[] bytes, int chain, int at, int length) {
        if (at + length > CONTENT_BYTES) {
            return Arrays.compareUnsigned(bytes, read(chain, at, length));
        }
        byte[] slab = slab(chain);
        int from = content(chain) + at;
        // Keys are short, and most differ early, so a general comparison costs more than it saves.
        int same = 0;
        for (int common = Math.min(bytes.length, length); same + Long.BYTES <= common; same += Long.BYTES) {
            long ours = (long) LONG.get(bytes, same);
            long stored = (long) LONG.get(slab, from + same);
            if (ours != stored) {
                return Long.compareUnsigned(ours, stored);
            }
        }
        for (; same < bytes.length && same < length; same++) {
            if (bytes[same] != slab[from + same]) {
                return Byte.compareUnsigned(bytes[same], slab[from + same]);
            }
        }
        return bytes.length - length;
    }

    private int next(int cell) {
        return (int) INT.get(slab(cell), LINKS_AT + indexInSlab(cell) * LINK_BYTES);
    }

    private void link(int cell, int next) {
        INT.set(slab(cell), LINKS_AT + indexInSlab(cell) * LINK_BYTES, next);
    }

    private byte[] slab(int cell) {
        return slabs[cell >>> SLAB_BITS];
    }

    /** Where the cell's content begins in its slab. */
    private static int content(int cell) {
        return indexInSlab(cell) * CONTENT_BYTES;
    }

    private static int indexInSlab(int cell) {
        return (cell & CELLS_PER_SLAB) - 1;
    }
}
