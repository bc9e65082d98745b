package dev.gramme.cli;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The base class of the commands. Picocli fills in the fields of a subclass from the arguments and invokes
 * {@code call()}, which returns an {@link ExitStatus}.
 */
@Command(mixinStandardHelpOptions = true)
public abstract class Subcommand implements Callable<Integer> {

    @Spec
    protected @Nullable CommandSpec spec;

    /** Returns the exception that ends the command with a usage error. */
    protected ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }

    /** Ends the command with a usage error unless the condition holds. */
    protected void require(boolean condition, String otherwise) {
        if (!condition) {
            throw usageError(otherwise);
        }
    }
}
