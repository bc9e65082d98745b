package dev.gramme.cli;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The picocli mixin for {@code --sort-as}. It applies a {@link SortAs} conversion to the values of {@code --sort},
 * {@code --from} and {@code --to}, so that the user can write {@code 42} for a sort key that is stored padded with
 * zeros.
 */
public final class SortAsFlag {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(names = "--sort-as", paramLabel = "KIND", description = SortAs.HELP)
    private @Nullable SortAs kind;

    public boolean isGiven() {
        return kind != null;
    }

    /**
     * Returns the sort key that the value of a flag stands for; null if the flag is not given.
     *
     * @throws ParameterException if the value is empty, as from a script's unset variable, or of another kind
     */
    public @Nullable String convert(String flag, @Nullable String value) {
        if (value == null) {
            return null;
        }
        if (value.isEmpty()) {
            throw usageError(flag + " is empty. Give a sort key, or leave the flag out.");
        }
        try {
            return kind == null ? value : kind.convert(value);
        } catch (IllegalArgumentException e) {
            throw usageError(flag + " " + e.getMessage() + ".");
        }
    }

    ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
