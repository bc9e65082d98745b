package dev.gramme.sim.disk;

import dev.gramme.protocol.core.Mutation;
import java.util.ArrayList;
import java.util.List;

/** The requests to one node's store during a run, in order, for {@link RealEngineKeepsWrites}. */
public final class StoreRecording {
    /**
     * The log records between two faults that change the disk's contents, such as a crash, a wipe or a damaged file.
     *
     * @param start what the node reads before the first of them
     */
    record Period(DiskContents start, List<List<Mutation>> records) {}

    private final List<Period> periods = new ArrayList<>();
    private int deltas;

    StoreRecording(DiskContents start) {
        replaced(start);
    }

    void appended(List<Mutation> record) {
        periods.getLast().records.add(List.copyOf(record));
        deltas += hasDelta(record) ? 1 : 0;
    }

    static boolean hasDelta(List<Mutation> record) {
        return record.stream().anyMatch(each -> each instanceof Mutation.SetState set && set.delta() != null);
    }

    void replaced(DiskContents contents) {
        if (!periods.isEmpty() && periods.getLast().records.isEmpty()) {
            periods.removeLast();
        }
        periods.add(new Period(contents.copy(), new ArrayList<>()));
    }

    List<Period> periods() {
        return periods;
    }

    /** Counts the records that have a delta. */
    int deltas() {
        return deltas;
    }

    int records() {
        return periods.stream().mapToInt(period -> period.records.size()).sum();
    }
}
