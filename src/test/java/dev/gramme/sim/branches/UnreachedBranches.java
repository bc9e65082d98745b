package dev.gramme.sim.branches;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.ToIntFunction;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ISourceFileCoverage;

/** The branches of the {@link DecidingCode} that no seed has taken, whatever the unit tests do. */
final class UnreachedBranches {
    private final SortedMap<String, ISourceFileCoverage> files;

    UnreachedBranches(BranchSamples seeds) throws IOException {
        this.files = DecidingCode.coverage(seeds.hitIn(1));
    }

    String summary() {
        return String.format(
                Locale.ROOT,
                "Seeds never reached %,d of the %,d branches of the deciding code",
                count(ICounter::getMissedCount),
                count(ICounter::getTotalCount));
    }

    private int count(ToIntFunction<ICounter> ofFile) {
        return files.values().stream()
                .mapToInt(file -> ofFile.applyAsInt(file.getBranchCounter()))
                .sum();
    }

    /** Returns each line that has such branches, with their number and that of all its branches. */
    List<String> lines() throws IOException {
        List<String> rows = new ArrayList<>();
        for (Map.Entry<String, ISourceFileCoverage> file : files.entrySet()) {
            List<String> source = DecidingCode.linesOf(file.getKey());
            for (int number = 1; number <= source.size(); number++) {
                ICounter branches = file.getValue().getLine(number).getBranchCounter();
                if (branches.getMissedCount() > 0) {
                    rows.add(branches.getMissedCount() + "/" + branches.getTotalCount() + " " + file.getKey() + ":"
                            + number + ": " + source.get(number - 1).strip());
                }
            }
        }
        return rows;
    }
}
