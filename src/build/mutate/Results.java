import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.pitest.mutationtest.DetectionStatus;
import org.pitest.mutationtest.MutationResult;
import org.pitest.mutationtest.engine.MutationDetails;

/**
 * The results of all runs so far, in a file with one line for each tested mutant. A later line replaces an earlier one,
 * and a result counts only while the mutant's source file is unchanged.
 */
final class Results {
    static final Path SOURCES = Path.of("src/main/java");
    private static final Path FILE = Path.of("target/mutants/results.tsv");

    record Result(
            String source,
            int sourceHash,
            int line,
            int instruction,
            String id,
            String change,
            DetectionStatus status) {
        boolean killed() {
            return status.isDetected();
        }
    }

    private final Map<String, Result> byId = new LinkedHashMap<>();
    private final Map<String, Integer> sourceHashes = new HashMap<>();

    Results() {
        for (String line : read(FILE).lines().toList()) {
            String[] fields = line.split("\t");
            if (Integer.parseInt(fields[1]) != hashOf(fields[0])) {
                continue;
            }
            byId.put(
                    fields[4],
                    new Result(
                            fields[0],
                            Integer.parseInt(fields[1]),
                            Integer.parseInt(fields[2]),
                            Integer.parseInt(fields[3]),
                            fields[4],
                            fields[5],
                            DetectionStatus.valueOf(fields[6])));
        }
    }

    Collection<Result> all() {
        return byId.values();
    }

    Optional<Result> of(MutationDetails mutant) {
        return Optional.ofNullable(byId.get(idOf(mutant)));
    }

    void append(Collection<MutationResult> results) {
        var lines = new StringBuilder();
        for (MutationResult result : results) {
            MutationDetails mutant = result.getDetails();
            String source = mutant.getClassName().getPackage().asInternalName() + "/" + mutant.getFilename();
            lines.append(String.join(
                    "\t",
                    source,
                    "" + hashOf(source),
                    "" + mutant.getLineNumber(),
                    "" + mutant.getFirstIndex(),
                    idOf(mutant),
                    mutant.getDescription(),
                    result.getStatus().name()));
            lines.append('\n');
        }
        try {
            Files.writeString(FILE, lines, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text of a file, which is empty if there is none. */
    static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int hashOf(String source) {
        return sourceHashes.computeIfAbsent(
                source, name -> read(SOURCES.resolve(name)).hashCode());
    }

    private static String idOf(MutationDetails mutant) {
        return mutant.getClassName() + "." + mutant.getMethod()
                + mutant.getId().getLocation().getMethodDesc() + mutant.getId().getIndexes()
                + mutant.getMutator().replaceAll(".*\\.", "");
    }
}
