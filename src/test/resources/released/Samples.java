import dev.gramme.cli.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Imports or exports sample files for .ci/release/previous.sh, with the command line on the class path and the node at
 * GRAMME_URL. All commands share one JVM, because there may be thousands.
 *
 * <pre>Samples.java import|export SAMPLES RESULTS</pre>
 *
 * <p>Each folder of SAMPLES has a file {@code flags}. Every other file below the folder, and every whole export of
 * DynamoDB, is imported once for each line of it, into a new bucket or table. A line has the flags of {@code import},
 * in which {@code NAME} is that bucket or table and {@code SAMPLES} the directory. Flags for {@code bucket set} may
 * follow a semicolon. A file in RESULTS gets the exit status of the import, and then the sorted lines of the export.
 */
public class Samples {
    private static int count;

    public static void main(String[] arguments) throws IOException {
        Path samples = Path.of(arguments[1]);
        for (Path folder : children(samples).filter(Files::isDirectory).toList()) {
            List<String> lines = Files.readAllLines(folder.resolve("flags"));
            for (Path input : inputs(folder)) {
                for (int line = 1; line <= lines.size(); line++) {
                    String name = "sample" + ++count;
                    Path result = Path.of(arguments[2], samples.relativize(input) + "." + line + ".result");
                    Files.createDirectories(result.getParent());
                    if (arguments[0].equals("import")) {
                        String flags = lines.get(line - 1).replace("NAME", name);
                        importFile(input, name, flags.replace("SAMPLES", samples.toString()), result);
                    } else {
                        export(name, result);
                    }
                }
            }
        }
        System.exit(0);
    }

    private static void importFile(Path input, String name, String flags, Path result) throws IOException {
        String[] parts = flags.split(" ; ");
        if (parts.length > 1) {
            Terminal.Run set = run(parts[1], "bucket", "set", name);
            if (set.status() != 0) {
                throw new IOException(set.err());
            }
        }
        // A failed import would leave its progress among the samples. A whole export takes no such file.
        Terminal.Run run = Files.isDirectory(input)
                ? run(parts[0], "import", input.toString())
                : run(parts[0], "import", input.toString(), "--progress-file", result + ".progress");
        Files.writeString(result, "import: exit status " + run.status() + "\n");
        Files.writeString(Path.of(result + ".messages"), run.out() + run.err());
    }

    private static void export(String name, Path result) throws IOException {
        Path file = Path.of(result + ".jsonl");
        List<String> lines = new ArrayList<>();
        lines.add("export: exit status "
                + Terminal.run("export", name, file.toString()).status());
        if (Files.exists(file)) {
            lines.addAll(Files.readAllLines(file).stream().sorted().toList());
            Files.delete(file);
        }
        Files.write(result, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static Terminal.Run run(String flags, String... command) {
        return Terminal.run(
                Stream.concat(Stream.of(command), Stream.of(flags.split(" "))).toArray(String[]::new));
    }

    private static List<Path> inputs(Path path) throws IOException {
        if (!Files.isDirectory(path) || Files.exists(path.resolve("manifest-summary.json"))) {
            return path.endsWith("flags") ? List.of() : List.of(path);
        }
        List<Path> inputs = new ArrayList<>();
        for (Path child : children(path).toList()) {
            inputs.addAll(inputs(child));
        }
        return inputs;
    }

    private static Stream<Path> children(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList().stream();
        }
    }
}
