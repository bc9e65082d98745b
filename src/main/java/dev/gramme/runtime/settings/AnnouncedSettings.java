package dev.gramme.runtime.settings;

import io.quarkus.runtime.annotations.RegisterForReflection;
import io.quarkus.runtime.configuration.MemorySize;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one node that should agree with the ring or with the other nodes. Nodes send these to each other, so
 * that they can warn the operator of differences.
 *
 * @param weight the node's relative capacity; null unless {@code --weight} was given
 * @param replicas N; null unless {@code --replicas} was given without {@code --follow-replicas}
 * @param shared the settings that should be the same on all nodes, by flag. Equal values have equal texts
 */
@RegisterForReflection
public record AnnouncedSettings(
        String zone, @Nullable Integer weight, @Nullable Integer replicas, Map<String, String> shared) {
    /** @param zone from {@code --members} or {@code --zone} */
    public static AnnouncedSettings of(NodeConfig config, String zone) {
        Map<String, String> shared = new TreeMap<>();
        for (Setting<?> setting : List.of(
                Settings.ZONE_ROUND_TRIP,
                Settings.COLLECT_AFTER,
                Settings.ERASE_AFTER,
                Settings.EVICT_AFTER,
                Settings.DURABILITY,
                Settings.DYNAMODB,
                Settings.LIMITS_VALUE_BYTES,
                Settings.LIMITS_KEY_BYTES,
                Settings.LIMITS_METADATA_BYTES,
                Settings.OIDC_ISSUER,
                Settings.OIDC_AUDIENCE,
                Settings.OIDC_TOKENS,
                Settings.OIDC_ROLES)) {
            shared.put(setting.flag(), text(config.get(setting)));
        }
        return new AnnouncedSettings(
                zone,
                config.get(Settings.WEIGHT).orElse(null),
                config.isGiven(Settings.REPLICAS)
                                && config.get(Settings.FOLLOW_REPLICAS).isEmpty()
                        ? config.get(Settings.REPLICAS)
                        : null,
                shared);
    }

    private static String text(Object value) {
        return switch (value) {
            case Duration time -> time.toMillisPart() == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms";
            case MemorySize size -> Long.toString(size.asLongValue());
            case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT);
            case Optional<?> optional -> optional.map(AnnouncedSettings::text).orElse("not set");
            default -> value.toString();
        };
    }
}
