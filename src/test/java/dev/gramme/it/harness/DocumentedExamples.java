package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * Runs the examples of a page of the manual against a cluster, and compares their output with the documented one.
 *
 * <p>Three dots stand for omitted text. Contexts, cursors, ids, times and the sizes of backups differ in each run, so a
 * later command gets those that were printed in place of the documented ones. Commands that start nodes or change the
 * ring are left out: other tests run them.
 */
public final class DocumentedExamples {
    private static final Pattern EXAMPLE = Pattern.compile("(?m)^\\$ (.*)\\n((?:(?!\\$ |```).*\\n)*)");
    private static final Pattern LEFT_OUT =
            Pattern.compile("\\./gramme (?:demo|server|cluster|bench|import|delete) .*|demo/extra/start &");
    /** These commands may be repeated until the cluster is as the page says. */
    private static final Pattern READING = Pattern.compile("\\./gramme (?:explain|get|ls|status) .*");

    private static final Pattern NODE = Pattern.compile("http://127\\.0\\.0\\.1:808([1-9])");
    private static final Pattern VARYING = Pattern.compile(String.join(
            "|",
            "\\.\\.\\.",
            "(?<=cursor=|cluster id |/v1/deletes/\\w{1,20}/)[\\w.-]+",
            "(?<=Expires: |\"began\":\")[\\w:.-]+",
            "(?<=\"state\":\")\\w+\",\"deleted\":\\d+,\"progress\":[\\d.]+",
            "\\b\\d{8}T\\d{6}Z",
            "(?<=Z: |is undamaged: )\\d+ records, .*B(?=;|\\z|\\n)",
            "(?<=restored )\\d+(?= records)",
            "(?<=which ended at |oldest data in this location: |access keys restored: ).*",
            "(?<=\\(id |into cluster )\\w+",
            "\\bA[Rh][\\w-]{20,}",
            "[0-9a-f]{12,16}[:-][0-9a-f]+"));

    private final Path directory;
    private final IntFunction<String> urlOfNode;
    private final Map<String, String> printed = new HashMap<>();
    private String variables = "";

    /** @param directory where the commands run */
    public DocumentedExamples(Path directory, TestCluster cluster) throws IOException {
        this(directory, number -> cluster.node(number).url());
    }

    /** @param urlOfNode returns the address of a node, counted from 1 */
    public DocumentedExamples(Path directory, IntFunction<String> urlOfNode) throws IOException {
        this.directory = directory;
        this.urlOfNode = urlOfNode;
        String program =
                Program.command().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        Path launcher = Files.writeString(directory.resolve("gramme"), "#!/bin/sh\nexec " + program + " \"$@\"\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Returns the number of examples that were run. */
    public int run(Path page) throws IOException, InterruptedException {
        int count = 0;
        Matcher example = EXAMPLE.matcher(Files.readString(page));
        while (example.find()) {
            String command = example.group(1);
            if (command.startsWith("export ")) {
                variables += atThisCluster(command) + "\n";
            } else if (!LEFT_OUT.matcher(command).matches()) {
                String name = page + ": " + command;
                String documented = example.group(2).strip();
                if (READING.matcher(command).matches()) {
                    Awaitility.await()
                            .atMost(Duration.ofSeconds(30))
                            .untilAsserted(() -> compare(name, documented, output(command)));
                } else {
                    compare(name, documented, output(command));
                }
                count++;
            }
        }
        return count;
    }

    /** Runs a page twice, as a reader does who repeats it on the same cluster. Returns the number of its examples. */
    public int runTwice(Path page) throws IOException, InterruptedException {
        run(page);
        return run(page);
    }

    /** Returns a command with the variables that the earlier examples exported, for a shell of the caller's own. */
    public String script(String commands) {
        return variables + atThisCluster(commands);
    }

    private String atThisCluster(String command) {
        return NODE.matcher(command).replaceAll(node -> urlOfNode.apply(Integer.parseInt(node.group(1))));
    }

    private String output(String command) throws IOException, InterruptedException {
        String exact = VARYING.matcher(command).replaceAll(name -> printed.getOrDefault(name.group(), name.group()));
        Path output = Files.createTempFile(directory, "example", ".txt");
        new ProcessBuilder(List.of("bash", "-c", script(exact)))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        return Files.readString(output).replace("\r", "").strip();
    }

    private void compare(String example, String documented, String output) {
        StringBuilder expected = new StringBuilder();
        Matcher varying = VARYING.matcher(documented);
        int at = 0;
        while (varying.find()) {
            expected.append(Pattern.quote(documented.substring(at, varying.start())))
                    .append(patternFor(varying.group()));
            at = varying.end();
        }
        expected.append(Pattern.quote(documented.substring(at)));
        Matcher match = Pattern.compile(expected.toString()).matcher(output);
        assertThat(match.matches())
                .as("%s%nis documented with%n%s%nand prints%n%s", example, documented, output)
                .isTrue();
        varying.reset();
        for (int group = 1; varying.find(); group++) {
            printed.put(varying.group(), match.group(group));
        }
    }

    private static String patternFor(String varying) {
        if (varying.equals("...")) {
            return "((?s:.*?))";
        }
        return varying.contains(" ") ? "(.+)" : "(\\S+)";
    }
}
