package dev.gramme.it.development;

import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The interpreter that the variable {@code PYTHON} names, or else {@code python3}. */
final class Python {
    static final Path CLIENT = Path.of("clients/python").toAbsolutePath();

    private Python() {}

    static void require(String... modules) throws IOException, InterruptedException {
        if (System.getenv("PYTHON") == null) {
            Prerequisites.requirePrograms("python3");
        }
        ProcessBuilder check = command(
                "-c",
                "import importlib.util as u, sys; assert sys.version_info >= (3, 10)"
                        + " and all(map(u.find_spec, sys.argv[1:]))");
        check.command().addAll(List.of(modules));
        Prerequisites.require(
                check.start().waitFor() == 0,
                "needs Python 3.10 or later with " + List.of(modules) + " (see docs/internals/testing.md)");
    }

    static ProcessBuilder command(String... arguments) {
        ProcessBuilder python = new ProcessBuilder(Objects.requireNonNullElse(System.getenv("PYTHON"), "python3"));
        python.command().addAll(List.of(arguments));
        return python;
    }

    /** Returns the command for one of tests/programs, with the client of the checkout. */
    static ProcessBuilder program(String name, String... arguments) {
        ProcessBuilder python = command("-B", CLIENT + "/tests/programs/" + name);
        python.command().addAll(List.of(arguments));
        python.environment().put("PYTHONPATH", CLIENT + "/src");
        return python;
    }
}
