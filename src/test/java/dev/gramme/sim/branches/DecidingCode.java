package dev.gramme.sim.branches;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ISourceFileCoverage;
import org.jacoco.core.data.ExecutionDataStore;

/** The pure code that decides about data. The rest of {@code model} parses requests, which seeds don't vary. */
final class DecidingCode {
    private static final String ROOT = "dev/gramme/";
    private static final List<String> PACKAGES =
            List.of("model/bucket", "model/document", "model/request", "model/ring", "model/version", "protocol");

    private DecidingCode() {}

    /** Returns the coverage of all these hits together, by source file, such as "protocol/core/Knob.java". */
    static SortedMap<String, ISourceFileCoverage> coverage(ExecutionDataStore... hits) throws IOException {
        ExecutionDataStore all = new ExecutionDataStore();
        Stream.of(hits).forEach(some -> some.accept(all));
        CoverageBuilder coverage = new CoverageBuilder();
        Analyzer analyzer = new Analyzer(all, coverage);
        for (String name : PACKAGES) {
            analyzer.analyzeAll(Path.of("target/classes", ROOT, name).toFile());
        }
        SortedMap<String, ISourceFileCoverage> files = new TreeMap<>();
        for (ISourceFileCoverage file : coverage.getSourceFiles()) {
            files.put((file.getPackageName() + "/" + file.getName()).substring(ROOT.length()), file);
        }
        return files;
    }

    static List<String> linesOf(String file) throws IOException {
        return Files.readAllLines(Path.of("src/main/java", ROOT, file));
    }

    /** Returns the beginning of a file's name up to its second package, such as "protocol/core/". */
    static String packageOf(String file) {
        return file.substring(0, file.indexOf('/', file.indexOf('/') + 1) + 1);
    }
}
