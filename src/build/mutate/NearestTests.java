import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.IntStream;
import org.pitest.classinfo.ClassName;
import org.pitest.classpath.CodeSource;
import org.pitest.coverage.BlockLocation;
import org.pitest.coverage.CoverageDatabase;
import org.pitest.coverage.TestInfo;
import org.pitest.mutationtest.build.DefaultTestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiserFactory;
import org.pitest.mutationtest.engine.MutationDetails;

/**
 * Limits the time of the tests for one mutant. Hundreds of tests reach each line of a put, and a survivor would
 * otherwise run them all.
 */
public final class NearestTests implements TestPrioritiserFactory {
    /** JUnit needs this long to find and start a test, and PIT does not measure that. */
    private static final int START_MILLIS = 5;

    private static final int FOLLOWING_BLOCKS = 12;
    private static final int TESTS_PER_BLOCK = 3;

    private final int budgetMillis = Integer.getInteger("mutate.millis");

    @Override
    public TestPrioritiser makeTestPrioritiser(Properties properties, CodeSource code, CoverageDatabase coverage) {
        return mutant -> withinBudget(likeliestFirst(mutant, coverage));
    }

    /**
     * A removed condition is noticed only by a test that takes the branch, so each of the blocks that follow the mutant
     * gets its tests first, beginning with the block that the fewest tests reach.
     */
    private static Set<TestInfo> likeliestFirst(MutationDetails mutant, CoverageDatabase coverage) {
        List<TestInfo> covering = new DefaultTestPrioritiser(coverage)
                .assignTests(mutant).stream()
                        .sorted(Comparator.comparingInt((TestInfo test) -> distance(test, mutant.getClassName()))
                                .thenComparingInt(TestInfo::getTime))
                        .toList();
        var ordered = new LinkedHashSet<TestInfo>();
        IntStream.rangeClosed(1, FOLLOWING_BLOCKS)
                .mapToObj(ahead -> new BlockLocation(
                        mutant.getId().getLocation(), mutant.getBlocks().getFirst() + ahead))
                .map(block -> new HashSet<>(coverage.getTestsForBlockLocation(block)))
                .sorted(Comparator.comparingInt(Set::size))
                .flatMap(
                        reaching -> covering.stream().filter(reaching::contains).limit(TESTS_PER_BLOCK))
                .forEach(ordered::add);
        ordered.addAll(covering);
        return ordered;
    }

    private List<TestInfo> withinBudget(Set<TestInfo> tests) {
        var chosen = new ArrayList<TestInfo>();
        int leftMillis = budgetMillis;
        for (TestInfo test : tests) {
            int millis = test.getTime() + START_MILLIS;
            if (chosen.isEmpty() || millis <= leftMillis) {
                chosen.add(test);
                leftMillis -= millis;
            }
        }
        return chosen;
    }

    private static int distance(TestInfo test, ClassName mutated) {
        ClassName testClass = TestInfo.toDefiningClassName().apply(test);
        if (testClass.asJavaName().startsWith(mutated.asJavaName().replaceAll("\\$.*", ""))) {
            return 0;
        }
        return testClass.getPackage().equals(mutated.getPackage()) ? 1 : 2;
    }

    @Override
    public String description() {
        return "Runs the nearest and quickest tests";
    }
}
