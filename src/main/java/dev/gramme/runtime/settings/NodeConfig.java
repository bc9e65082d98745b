package dev.gramme.runtime.settings;

import dev.gramme.transport.HostAndPort;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/**
 * The parsed values of a node's {@link Settings}, each with the place where it was given. Inject it, and read a value
 * with {@code config.get(Settings.DATA)}. All values are checked when it is created.
 */
public final class NodeConfig {
    /**
     * A value that somebody gave a setting.
     *
     * @param from where the value was found, for messages: a variable, a file or the command line
     */
    public record Given(String text, String from) {
        /** @return nothing if the text is null or blank, which leaves the default */
        public static Optional<Given> of(@Nullable String text, String from) {
            return text == null || text.isBlank() ? Optional.empty() : Optional.of(new Given(text.strip(), from));
        }
    }

    /** The property by which {@code gramme server --dev} marks its node. It is no setting, so no variable sets it. */
    public static final String DEVELOPMENT = "dev.gramme.development";

    private final boolean isDevelopment = Boolean.getBoolean(DEVELOPMENT);
    private final Map<Setting<?>, Given> given = new IdentityHashMap<>();
    private final Map<Setting<?>, Object> values = new IdentityHashMap<>();

    /**
     * Parses the value of each setting.
     *
     * @param source finds what was given for a setting; the others have their defaults
     * @throws IllegalArgumentException if a value is not valid; the message names the setting and the source
     */
    public NodeConfig(Function<Setting<?>, Optional<Given>> source) {
        for (Setting<?> setting : Settings.all()) {
            source.apply(setting).ifPresent(found -> set(setting, found));
        }
        EraseAfter.adjusted(this).ifPresent(derived -> set(Settings.ERASE_AFTER, derived));
    }

    private void set(Setting<?> setting, Given found) {
        given.put(setting, new Given(setting.type().withUnit(found.text()), found.from()));
        values.put(setting, parse(setting, found));
    }

    private static Object parse(Setting<?> setting, Given found) {
        try {
            return setting.type().parse(found.text());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(setting.flag() + " " + e.getMessage() + " (" + found.from() + ")", e);
        }
    }

    /** Reads the properties of Quarkus. {@code gramme server} puts all settings there. */
    public static NodeConfig of(Config config) {
        return new NodeConfig(setting -> Given.of(
                config.getOptionalValue(setting.property(), String.class).orElse(null), setting.property()));
    }

    @SuppressWarnings("unchecked") // Each value was parsed by its own setting.
    public <T> T get(Setting<T> setting) {
        return (T) values.getOrDefault(setting, setting.defaultValue());
    }

    public boolean isLoopback(Setting<HostAndPort> address) {
        return get(address).isLoopback();
    }

    public boolean isDevelopment() {
        return isDevelopment;
    }

    /** Whether the user has said, with {@code --open} or {@code --dev}, that clients need no access key anywhere. */
    public boolean servesAnybody() {
        return isDevelopment || get(Settings.OPEN);
    }

    public boolean isGiven(Setting<?> setting) {
        return given.containsKey(setting);
    }

    /** The value as text, with its unit, and where it comes from. */
    public Given describe(Setting<?> setting) {
        return given.getOrDefault(setting, new Given(setting.preset(), "default"));
    }
}
