import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pitest.mutationtest.DetectionStatus;

/** Prints the survivors and each package's share of killed mutants. The arguments are paths of source files. */
public final class Report {
    public static void main(String[] arguments) {
        List<String> sources = Arrays.asList(arguments);
        List<Results.Result> results = new Results()
                .all().stream()
                        .filter(result -> sources.contains(result.source()))
                        .sorted(Comparator.comparing(Results.Result::source)
                                .thenComparingInt(Results.Result::line)
                                .thenComparingInt(Results.Result::instruction))
                        .toList();
        results.stream().filter(result -> !result.killed()).forEach(survivor -> printSurvivor(survivor, results));
        System.out.printf("%n%-50s %7s %7s %6s%n", "package", "files", "mutants", "killed");
        results.stream()
                .collect(Collectors.groupingBy(Report::packageOf, TreeMap::new, Collectors.toList()))
                .forEach(Report::printShare);
        printShare("all", results);
    }

    private static void printSurvivor(Results.Result survivor, List<Results.Result> results) {
        String code = Results.read(Results.SOURCES.resolve(survivor.source()))
                .lines()
                .toList()
                .get(survivor.line() - 1);
        System.out.println(
                survivor.source().replaceAll(".*/", "") + ":" + survivor.line() + ": " + describe(survivor, results)
                        + (survivor.status() == DetectionStatus.NO_COVERAGE ? ", reached by no test" : "") + ": "
                        + code.strip());
    }

    /** PIT names the jump in the bytecode, and does not say which of a line's conditions it means. */
    private static String describe(Results.Result mutant, List<Results.Result> results) {
        if (!isCondition(mutant)) {
            return mutant.change().replaceAll("[\\w/]*/", "");
        }
        long earlier = results.stream()
                .filter(other -> other.source().equals(mutant.source()) && other.line() == mutant.line())
                .filter(other -> isCondition(other) && other.instruction() < mutant.instruction())
                .map(Results.Result::instruction)
                .distinct()
                .count();
        return "condition " + (earlier + 1) + (mutant.change().endsWith("true") ? " never jumps" : " always jumps");
    }

    private static boolean isCondition(Results.Result mutant) {
        return mutant.change().startsWith("removed conditional");
    }

    private static void printShare(String name, List<Results.Result> results) {
        long files = results.stream().map(Results.Result::source).distinct().count();
        long killed = results.stream().filter(Results.Result::killed).count();
        System.out.printf(
                Locale.ROOT,
                "%-50s %7d %7d %5.0f%%%n",
                name,
                files,
                results.size(),
                100.0 * killed / Math.max(1, results.size()));
    }

    private static String packageOf(Results.Result result) {
        return result.source().replaceAll("^dev/gramme/|/[^/]*$", "").replace('/', '.');
    }
}
