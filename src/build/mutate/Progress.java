import java.util.Properties;
import org.pitest.mutationtest.ClassMutationResults;
import org.pitest.mutationtest.ListenerArguments;
import org.pitest.mutationtest.MutationResultListener;
import org.pitest.mutationtest.MutationResultListenerFactory;

/** Saves and prints the results of each class as soon as PIT has them. */
public final class Progress implements MutationResultListenerFactory, MutationResultListener {
    private final Results results = new Results();

    @Override
    public void runStart() {
        System.out.println("testing the mutants ...");
    }

    @Override
    public void handleMutationResult(ClassMutationResults tested) {
        results.append(tested.getMutations());
        long killed = tested.getMutations().stream()
                .filter(result -> result.getStatus().isDetected())
                .count();
        System.out.println(tested.getMutatedClass() + ": " + killed + " of "
                + tested.getMutations().size() + " killed");
    }

    @Override
    public void runEnd() {}

    @Override
    public MutationResultListener getListener(Properties properties, ListenerArguments arguments) {
        return this;
    }

    @Override
    public String name() {
        return "progress";
    }

    @Override
    public String description() {
        return "Saves results for a later run";
    }
}
