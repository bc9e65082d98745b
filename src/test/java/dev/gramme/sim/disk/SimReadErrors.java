package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.replica.UnreadableFiles;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/** The read errors of one node's disk, and which of them its process has run into. They change no stored byte. */
public final class SimReadErrors implements UnreadableFiles {
    private final SortedSet<Integer> badSectors = new TreeSet<>();
    private final SortedSet<Integer> noticed = new TreeSet<>();
    private IntConsumer onSetAside = partition -> {};
    private boolean isVolumeFailing;

    /** Sets what happens when the node gives up a partition's file. */
    public void onSetAside(IntConsumer action) {
        onSetAside = action;
    }

    /** Makes all reads fail, or ends that. */
    public void failVolume(boolean isFailing) {
        isVolumeFailing = isFailing;
        noticed.retainAll(badSectors);
    }

    /** Makes the partition's scans fail, and the reads of half of its keys. */
    public void addBadSector(int partition) {
        badSectors.add(partition);
    }

    /** The sector has recovered, or its file is gone. */
    public void removeBadSector(int partition) {
        badSectors.remove(partition);
        noticed.remove(partition);
    }

    public boolean hasBadSector(int partition) {
        return badSectors.contains(partition);
    }

    public boolean isAny() {
        return isVolumeFailing || !badSectors.isEmpty();
    }

    public boolean affects(int partition) {
        return isVolumeFailing || hasBadSector(partition);
    }

    void processEnded() {
        noticed.clear();
    }

    public void read(int partition, Key key) {
        if (isVolumeFailing || key.hashCode() % 2 == 0) {
            scan(partition);
        }
    }

    public void scan(int partition) {
        if (scrub(partition)) {
            throw new StoreBrokenException("the disk can't read partition " + partition);
        }
    }

    /** Returns whether the partition has an error, which the process knows from now on. */
    public boolean scrub(int partition) {
        if (affects(partition)) {
            noticed.add(partition);
        }
        return affects(partition);
    }

    void readHints() {
        if (isVolumeFailing) {
            throw new StoreBrokenException("the disk can't read the hints");
        }
    }

    @Override
    public boolean mayHaveAny() {
        return !noticed.isEmpty();
    }

    @Override
    public boolean contains(int partition) {
        return noticed.contains(partition);
    }

    @Override
    public boolean setAside(int partition) {
        if (isVolumeFailing || !hasBadSector(partition)) {
            return false;
        }
        onSetAside.accept(partition);
        removeBadSector(partition);
        return true;
    }
}
