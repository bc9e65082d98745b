package dev.gramme.cli;

import dev.gramme.api.ProgramVersion;
import dev.gramme.runtime.graal.NativePatches;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gramme version}: prints the version of this program, without asking a node. */
@Command(name = "version", description = "Print the version.")
final class VersionCommand extends Subcommand {

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() {
        String version = Objects.requireNonNull(spec).version()[0];
        output.print(new ProgramVersion(version.replace("gramme ", ""), NativePatches.missing()), version + "\n");
        return ExitStatus.OK;
    }
}
