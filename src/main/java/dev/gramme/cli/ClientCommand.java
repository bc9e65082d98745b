package dev.gramme.cli;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that asks a cluster and prints the result, with the flags for both. */
@Command(mixinStandardHelpOptions = true)
public abstract class ClientCommand implements Callable<Integer> {
    @Spec
    protected @Nullable CommandSpec spec;

    @Mixin
    protected RestClient restClient = new RestClient();

    @Mixin
    protected Output output = new Output();
}
