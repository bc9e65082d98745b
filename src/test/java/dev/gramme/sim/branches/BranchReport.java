package dev.gramme.sim.branches;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ILine;
import org.jacoco.core.analysis.ISourceFileCoverage;
import org.jacoco.core.data.ExecutionDataStore;

/** Tells, by package and by line, how many branches of the {@link DecidingCode} were taken, and by what. */
final class BranchReport {
    /** A branch is rare if fewer seeds take it, and no unit test does. */
    private static final int ENOUGH_SEEDS = 5;

    private static final int MANY_SEEDS = 25;

    /** By heading, a count for each line of each source file. */
    private final Map<String, Column> columns = new LinkedHashMap<>();

    private final Column rare;
    private final Column never;

    private record Column(SortedMap<String, ISourceFileCoverage> files, ToIntFunction<ICounter> count) {
        int ofPackage(String prefix) {
            return files.subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
                    .mapToInt(file -> count.applyAsInt(file.getBranchCounter()))
                    .sum();
        }

        /** A line without branches counts as one, because JaCoCo does not take a catch block for a branch. */
        int ofLine(String file, int number) {
            ILine line = files.get(file).getLine(number);
            return line.getBranchCounter().getTotalCount() > 0
                    ? count.applyAsInt(line.getBranchCounter())
                    : Math.min(1, count.applyAsInt(line.getInstructionCounter()));
        }
    }

    BranchReport(BranchSamples seeds, BranchSamples tests) throws IOException {
        rare = column(ICounter::getMissedCount, seeds.hitIn(ENOUGH_SEEDS), tests.hitIn(1));
        columns.put("branches", new Column(rare.files, ICounter::getTotalCount));
        for (int count : List.of(MANY_SEEDS, ENOUGH_SEEDS, 1)) {
            columns.put(count + "+ seeds", column(ICounter::getCoveredCount, seeds.hitIn(count)));
        }
        columns.put("tests", column(ICounter::getCoveredCount, tests.hitIn(1)));
        columns.put("rare", rare);
        never = column(ICounter::getMissedCount, seeds.hitIn(1), tests.hitIn(1));
        columns.put("never", never);
    }

    private static Column column(ToIntFunction<ICounter> count, ExecutionDataStore... hits) throws IOException {
        return new Column(DecidingCode.coverage(hits), count);
    }

    List<String> packages() {
        List<String> rows = new ArrayList<>(List.of(row(columns.keySet().stream(), "package")));
        rare.files.keySet().stream()
                .map(DecidingCode::packageOf)
                .distinct()
                .forEach(name -> rows.add(counts(column -> column.ofPackage(name), name)));
        rows.add(counts(column -> column.ofPackage(""), "all"));
        return rows;
    }

    List<String> rareLines() throws IOException {
        List<String> rows = new ArrayList<>(List.of(row(columns.keySet().stream(), "line")));
        for (String file : rare.files.keySet()) {
            List<String> source = DecidingCode.linesOf(file);
            for (int i = 0; i < source.size(); i++) {
                int number = i + 1;
                // Static initialisers run in only one seed.
                boolean hasBranches =
                        rare.files.get(file).getLine(number).getBranchCounter().getTotalCount() > 0;
                if ((hasBranches ? rare : never).ofLine(file, number) > 0) {
                    String label = file + ":" + number + ": " + source.get(i).strip();
                    rows.add(counts(column -> column.ofLine(file, number), label));
                }
            }
        }
        return rows;
    }

    private String counts(ToIntFunction<Column> cell, String label) {
        return row(columns.values().stream().map(cell::applyAsInt), label);
    }

    private static String row(Stream<?> cells, String label) {
        return cells.map(cell -> "%10s".formatted(cell)).collect(Collectors.joining()) + "  " + label;
    }
}
