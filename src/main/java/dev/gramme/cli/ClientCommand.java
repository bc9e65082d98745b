package dev.gramme.cli;

import dev.gramme.tools.rest.RestClient;
import picocli.CommandLine.Mixin;

/**
 * The base class of the commands that call the REST API and print a result. It adds the flags for reaching the cluster
 * ({@link ConnectionFlags}) and {@code --json} ({@link Output}).
 */
public abstract class ClientCommand extends Subcommand {
    @Mixin
    private ConnectionFlags connectionFlags = new ConnectionFlags();

    protected final RestClient restClient = connectionFlags.newClient();

    @Mixin
    protected Output output = new Output();
}
