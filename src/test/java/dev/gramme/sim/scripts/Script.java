package dev.gramme.sim.scripts;

import dev.gramme.protocol.core.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The text of a script: commands, each with the comments before it and the output after it. */
record Script(List<Step> steps, List<String> closingComments) {
    private static final String INDENT = "    ";

    /** @param line of the command, counted from 1 */
    record Step(List<String> comments, int line, String command, List<String> output) {}

    static Script parse(String text) {
        List<Step> steps = new ArrayList<>();
        List<String> comments = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (line.isBlank() || line.startsWith("#")) {
                comments.add(line);
            } else if (!line.startsWith(" ")) {
                steps.add(new Step(List.copyOf(comments), number, line, new ArrayList<>()));
                comments.clear();
            } else if (steps.isEmpty() || !comments.isEmpty()) {
                throw new IllegalArgumentException("line " + number + ": output must directly follow its command");
            } else {
                steps.getLast().output().add(line.strip());
            }
        }
        return new Script(steps, comments);
    }

    /** Runs the commands on a new cluster, and returns this script with the output that they really produce. */
    Script run() {
        return run(UnaryOperator.identity());
    }

    /** @param mutant changes each effect of a node */
    Script run(UnaryOperator<Effect> mutant) {
        Interpreter interpreter = new Interpreter(mutant);
        List<Step> actual = new ArrayList<>();
        for (Step step : steps) {
            try {
                actual.add(new Step(step.comments, step.line, step.command, interpreter.execute(step.command)));
            } catch (RuntimeException e) {
                throw new IllegalArgumentException(
                        "line " + step.line + ": " + step.command + ": " + e.getMessage(), e);
            }
        }
        return new Script(actual, closingComments);
    }

    String text() {
        List<String> lines = new ArrayList<>();
        for (Step step : steps) {
            lines.addAll(step.comments);
            lines.add(step.command);
            step.output.forEach(line -> lines.add(INDENT + line));
        }
        lines.addAll(closingComments);
        return String.join("\n", lines) + "\n";
    }

    /** Returns a diff of the first command whose output differs. Later differences mostly follow from that one. */
    Optional<String> firstDifference(Script actual) {
        return IntStream.range(0, steps.size())
                .filter(i -> !steps.get(i).equals(actual.steps.get(i)))
                .mapToObj(i -> diff(steps.get(i), actual.steps.get(i).output))
                .findFirst();
    }

    private static String diff(Step step, List<String> actual) {
        List<String> expected = step.output;
        StringBuilder diff = new StringBuilder("line " + step.line + ": " + step.command + "\n");
        int next = 0;
        for (String line : expected) {
            int skipped = actual.subList(next, actual.size()).indexOf(line);
            for (int i = 0; i < skipped; i++) {
                diff.append("  + ").append(actual.get(next + i)).append('\n');
            }
            diff.append(skipped < 0 ? "  - " : INDENT).append(line).append('\n');
            next += skipped + 1;
        }
        actual.subList(next, actual.size())
                .forEach(line -> diff.append("  + ").append(line).append('\n'));
        return diff.toString();
    }
}
