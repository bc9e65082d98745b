package dev.gramme.sim.backups;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.backup.chain.ChainPolicy;
import dev.gramme.protocol.backup.chain.Increment;
import dev.gramme.protocol.backup.chain.IndexChanges;
import dev.gramme.protocol.backup.chain.StateIndex;
import dev.gramme.protocol.message.Message;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The files of one partition's backup, in memory: a full copy and its increments.
 *
 * @param states what a restore finds in the files
 */
record SimChain(List<File> files, List<Message.KeyState> states) {
    static final SimChain EMPTY = new SimChain(List.of(), List.of());

    record File(List<Message.KeyState> added, List<Bytes> indexChanges, Increment.Result result) {}

    /** Reads the files as a restore does: a state counts if the index still has it. */
    static SimChain of(List<File> files, int partitions) {
        StateIndex index = indexOf(files);
        List<Message.KeyState> states = new ArrayList<>();
        for (File file : files.reversed()) {
            file.added.stream()
                    .filter(state -> index.tickOff(state, partitions))
                    .forEach(states::add);
        }
        long keys = states.stream().map(Message.KeyState::key).distinct().count();
        if (keys != index.stateCount() || index.root() != files.getLast().result.root()) {
            throw new IllegalStateException("the index of a backup does not match its states: " + states);
        }
        states.sort(Comparator.comparing(Message.KeyState::key));
        return new SimChain(files, states);
    }

    static StateIndex indexOf(List<File> files) {
        StateIndex index = new StateIndex(LongBuffer::allocate);
        files.forEach(file -> file.indexChanges.forEach(piece -> IndexChanges.apply(piece, bucket -> true, index)));
        return index;
    }

    long root() {
        return files.isEmpty() ? 0 : files.getLast().result.root();
    }

    ChainPolicy.Next next() {
        return ChainPolicy.next(files.stream().map(file -> file.result.link()).toList());
    }
}
