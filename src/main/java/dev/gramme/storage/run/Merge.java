package dev.gramme.storage.run;

import dev.gramme.model.version.Invariants;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Merges several sorted runs of a partition's file into one. Only the newest entry of each key remains, or the total in
 * sections that hold sums. Large values stay where they are.
 *
 * <p>Lists of runs begin with the newest.
 */
final class Merge {
    private Merge() {}

    /** Replaces {@code inputs} by one run in the same file. Flushes may add newer runs meanwhile. */
    static void inPlace(RunFile file, Snapshot before, List<BlockRun> inputs, Progress progress) {
        List<Run> all = before.runs();
        List<Run> older = all.subList(all.indexOf(inputs.getLast()) + 1, all.size());
        write(inputs, older, file, progress).finish((manifest, output) -> {
            List<BlockRun> runs = new ArrayList<>(manifest.runs());
            int first = Collections.indexOfSubList(runs, inputs);
            Invariants.check(first >= 0, "a merge replaces adjacent runs, so newer states stay in front");
            runs.addAll(first, output);
            runs.removeAll(inputs);
            inputs.forEach(run -> file.store().removePagedMap(BlockRun.mapName(run.id())));
            return manifest.withRuns(runs);
        });
    }

    /**
     * Writes the merged entries, and returns the unfinished run.
     *
     * @param older the runs that are older than all inputs. A removal marker stays as long as one of them may have its
     *     key
     */
    static RunWriter write(List<BlockRun> inputs, List<Run> older, RunFile target, Progress progress) {
        RunWriter output = new RunWriter(target);
        for (Section section : Section.values()) {
            List<EntryCursor> cursors = inputs.stream()
                    .map(run -> run.cursor(section.start(), false))
                    .toList();
            MergingCursor entries = new MergingCursor(cursors, false);
            for (RunEntry entry = entries.next(); entry != null; entry = entries.next()) {
                if (!entry.isRemoval() || mayHide(entry, older)) {
                    output.add(entry, BlockRun.currentBlock(cursors.get(entries.source())));
                }
                progress.advance(entry.bytes());
            }
        }
        return output;
    }

    /** Whether one of the runs may have an entry that the removal marker hides. */
    static boolean mayHide(RunEntry removal, List<Run> older) {
        for (Run run : older) {
            if (run.has(removal.section()) && run.mayContain(removal.token())) {
                return true;
            }
        }
        return false;
    }
}
