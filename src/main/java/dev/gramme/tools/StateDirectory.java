package dev.gramme.tools;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Finds the user's directory for Gramme's state, by the XDG Base Directory Specification. */
public final class StateDirectory {
    private StateDirectory() {}

    /** @param environment returns an environment variable's value, or null */
    public static Optional<Path> of(UnaryOperator<String> environment) {
        String state = environment.apply("XDG_STATE_HOME");
        String home = environment.apply("HOME");
        // The specification requires relative paths to be ignored.
        if (state != null && Path.of(state).isAbsolute()) {
            return Optional.of(Path.of(state, "gramme"));
        }
        return home == null || home.isEmpty()
                ? Optional.empty()
                : Optional.of(Path.of(home, ".local", "state", "gramme"));
    }
}
