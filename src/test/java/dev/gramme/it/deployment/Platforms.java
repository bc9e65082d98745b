package dev.gramme.it.deployment;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The platforms that the tests may use, from the variables that docs/internals/testing.md describes. The tests install
 * and delete things there, so none is used by default.
 */
final class Platforms {
    private Platforms() {}

    /** Where docker, kubectl and helm run. It sees this checkout at the same path. */
    static Host workstation() {
        return new Host("workstation", words("DEPLOY_EXEC"));
    }

    /** The command that copies an image from Docker to Kubernetes. */
    static String loadImage() {
        return String.join(" ", words("DEPLOY_LOAD_IMAGE"));
    }

    /** Three machines with Debian and systemd, which reach each other by their names. */
    static List<Host> machines() {
        List<String> command = words("DEPLOY_ON");
        return words("DEPLOY_MACHINES").stream()
                .map(name -> new Host(
                        name, Stream.concat(command.stream(), Stream.of(name)).toList()))
                .toList();
    }

    /** The command that takes a machine's name and starts it; empty if machines can reboot by themselves. */
    static String boot() {
        return Objects.requireNonNullElse(System.getenv("DEPLOY_BOOT"), "");
    }

    private static List<String> words(String variable) {
        String value = Objects.requireNonNullElse(System.getenv(variable), "").strip();
        assumeTrue(!value.isEmpty(), "needs " + variable + " (see docs/internals/testing.md)");
        return List.of(value.split("\\s+"));
    }
}
