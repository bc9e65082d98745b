package dev.gramme.spring.cache;

import dev.gramme.client.cache.SharedCache;
import dev.gramme.spring.GrammeProperties;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Finds a cache's settings. Its name may have capitals and punctuation that no environment variable can spell. */
final class CacheSettings {
    private final GrammeProperties properties;
    private final Map<String, String> variables = new HashMap<>();

    CacheSettings(GrammeProperties properties, Environment environment) {
        if (properties.cache().timeToLive().toSeconds() < 1) {
            throw new IllegalArgumentException("gramme.cache.time-to-live must be at least one second");
        }
        this.properties = properties;
        if (environment instanceof ConfigurableEnvironment all) {
            all.getPropertySources().stream()
                    .filter(SystemEnvironmentPropertySource.class::isInstance)
                    .flatMap(source -> ((SystemEnvironmentPropertySource) source).getSource().entrySet().stream())
                    .filter(variable -> variable.getKey().startsWith("GRAMME_CACHES_"))
                    .forEach(variable -> variables.putIfAbsent(
                            uniform(variable.getKey()), variable.getValue().toString()));
        }
    }

    /** Returns the configured names, except for other spellings of the given ones. */
    Stream<String> namesBesides(Collection<String> names) {
        return properties.caches().keySet().stream()
                .filter(key -> names.stream().noneMatch(name -> uniform(name).equals(uniform(key))));
    }

    SharedCache.Settings of(String name) {
        Optional<GrammeProperties.OneCache> own = Optional.ofNullable(
                        properties.caches().get(name))
                .or(() -> properties.caches().entrySet().stream()
                        .filter(each -> uniform(each.getKey()).equals(uniform(name)))
                        .map(Map.Entry::getValue)
                        .findFirst());
        String bucket = own.map(GrammeProperties.OneCache::bucket)
                .or(() -> variable(name, "bucket"))
                .orElse(defaultBucket(name));
        Duration timeToLive = own.map(GrammeProperties.OneCache::timeToLive)
                .or(() -> variable(name, "time-to-live")
                        .map(text -> DurationStyle.detectAndParse(text, ChronoUnit.SECONDS)))
                .orElse(properties.cache().timeToLive());
        return new SharedCache.Settings(name, bucket, timeToLive, "");
    }

    /** Spring binds nothing for a name with an underscore, as in {@code GRAMME_CACHES_ALL_USERS_BUCKET}. */
    private Optional<String> variable(String cache, String setting) {
        return Optional.ofNullable(variables.get(uniform("gramme.caches." + cache + '.' + setting)));
    }

    private static String uniform(String name) {
        return name.replaceAll("[\\p{Punct} ]", "").toLowerCase(Locale.ROOT);
    }

    /** Two caches may end up in one bucket, where their keys still differ. */
    private static String defaultBucket(String cache) {
        String bucket = "cache-" + cache.replaceAll("[^A-Za-z0-9._-]", "_");
        return bucket.substring(0, Math.min(bucket.length(), 64));
    }
}
