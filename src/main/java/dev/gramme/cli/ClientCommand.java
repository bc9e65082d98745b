package dev.gramme.cli;

import picocli.CommandLine.Mixin;

/**
 * The base class of the commands that call the REST API and print a result. It adds the flags for reaching the cluster
 * ({@link RestClient}) and {@code --json} ({@link Output}).
 */
public abstract class ClientCommand extends Subcommand {
    @Mixin
    protected RestClient restClient = new RestClient();

    @Mixin
    protected Output output = new Output();
}
