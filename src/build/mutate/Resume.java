import java.util.Collection;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.mutationtest.build.InterceptorParameters;
import org.pitest.mutationtest.build.InterceptorType;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.build.MutationInterceptorFactory;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.plugin.Feature;

/**
 * Leaves out the mutants that only change a metric, and those that have a result. With {@code --survivors}, a result
 * counts only if the mutant was killed.
 */
public final class Resume implements MutationInterceptorFactory, MutationInterceptor {
    private final boolean survivorsAgain = Boolean.getBoolean("mutate.survivors");
    private final Results results = new Results();

    @Override
    public Collection<MutationDetails> intercept(Collection<MutationDetails> mutants, Mutater mutater) {
        return mutants.stream()
                .filter(mutant -> !mutant.getDescription().endsWith("Effects::count"))
                .filter(mutant -> results.of(mutant)
                        .map(result -> survivorsAgain && !result.killed())
                        .orElse(true))
                .toList();
    }

    /** PIT's filters run first, because some of them compare a mutant with its neighbours. */
    @Override
    public InterceptorType type() {
        return InterceptorType.REPORT;
    }

    @Override
    public MutationInterceptor createInterceptor(InterceptorParameters parameters) {
        return this;
    }

    @Override
    public Feature provides() {
        return Feature.named("resume").withOnByDefault(true).withDescription(description());
    }

    @Override
    public String description() {
        return "Skips the mutants of earlier runs";
    }

    @Override
    public void begin(ClassTree mutated) {}

    @Override
    public void end() {}
}
