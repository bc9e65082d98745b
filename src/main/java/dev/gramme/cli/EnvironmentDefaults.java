package dev.gramme.cli;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Gives options their defaults from environment variables: an option names its variable as {@code descriptionKey}. A
 * variable that is empty counts as not set, because scripts and container files clear variables so.
 */
public final class EnvironmentDefaults implements IDefaultValueProvider {
    private final Map<String, String> environment;

    EnvironmentDefaults(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Returns a variable without the spaces and line ends around it, or null. */
    static @Nullable String get(Map<String, String> environment, String name) {
        String value = environment.getOrDefault(name, "").strip();
        return value.isEmpty() ? null : value;
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        // Options that are made by hand have no key at all.
        return argument instanceof OptionSpec option
                        && option.descriptionKey() != null
                        && !option.descriptionKey().isEmpty()
                ? get(environment, option.descriptionKey())
                : null;
    }
}
