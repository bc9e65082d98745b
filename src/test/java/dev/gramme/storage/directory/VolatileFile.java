package dev.gramme.storage.directory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A file as the disk itself has it, and the blocks that the system has yet to write there. A power failure leaves any
 * part of the latter, because the disk writes the blocks in any order.
 */
final class VolatileFile {
    private static final int SECTOR = 512;
    private static final int BLOCK = 4_096;

    /** @param bytes null if the file was cut off at {@code position} */
    private record Write(long position, byte @Nullable [] bytes) {}

    private byte[] fsynced;
    private final List<Write> pending = new ArrayList<>();

    VolatileFile(byte[] fsynced) {
        this.fsynced = fsynced;
    }

    synchronized void write(ByteBuffer source, long position) {
        byte[] bytes = new byte[source.remaining()];
        source.duplicate().get(bytes);
        pending.add(new Write(position, bytes));
    }

    synchronized void truncate(long size) {
        pending.add(new Write(size, null));
    }

    synchronized void fsync() {
        fsynced = contents(pending.size());
        pending.clear();
    }

    /** As Linux does, forgets that the blocks were written: a later fsync does not write them. */
    synchronized void failToFsync(Random random) {
        fsynced = afterPowerFailure(random);
        pending.clear();
    }

    /** The contents after the first {@code writes} of those that are pending. */
    private byte[] contents(int writes) {
        int size = sizeAfter(writes);
        byte[] contents = Arrays.copyOf(fsynced, size);
        for (Write write : pending.subList(0, writes)) {
            apply(write, contents, 0);
        }
        return contents;
    }

    private int sizeAfter(int writes) {
        long size = fsynced.length;
        for (Write write : pending.subList(0, writes)) {
            size = write.bytes == null
                    ? Math.min(size, write.position)
                    : Math.max(size, write.position + write.bytes.length);
        }
        return (int) size;
    }

    /** Applies a write to a part of the file that begins at {@code from}. */
    private static void apply(Write write, byte[] part, long from) {
        long position = write.position - from;
        if (write.bytes == null) {
            if (position < part.length) {
                Arrays.fill(part, (int) Math.max(0, position), part.length, (byte) 0);
            }
            return;
        }
        int start = (int) Math.max(0, position);
        int end = (int) Math.min(part.length, position + write.bytes.length);
        if (start < end) {
            System.arraycopy(write.bytes, (int) (start - position), part, start, end - start);
        }
    }

    /** Each block, or each sector, is as it was after any number of the pending writes. */
    synchronized byte[] afterPowerFailure(Random random) {
        if (pending.isEmpty() || random.nextInt(4) == 0) {
            return contents(random.nextInt(pending.size() + 1));
        }
        int unit = random.nextBoolean() ? BLOCK : SECTOR;
        boolean losesFew = random.nextBoolean();
        byte[] left = Arrays.copyOf(fsynced, sizeAfter(losesFew ? pending.size() : random.nextInt(pending.size() + 1)));
        for (int from = 0; from < left.length; from += unit) {
            byte[] part = Arrays.copyOfRange(left, from, Math.min(left.length, from + unit));
            int writes = losesFew && random.nextInt(10) > 0 ? pending.size() : random.nextInt(pending.size() + 1);
            for (Write write : pending.subList(0, writes)) {
                apply(write, part, from);
            }
            System.arraycopy(part, 0, left, from, part.length);
        }
        return left;
    }
}
