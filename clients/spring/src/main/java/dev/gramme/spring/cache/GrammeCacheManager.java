package dev.gramme.spring.cache;

import dev.gramme.client.Gramme;
import dev.gramme.client.cache.Outage;
import dev.gramme.client.cache.SharedCache;
import dev.gramme.client.cache.TrustedClasses;
import dev.gramme.spring.GrammeProperties;
import java.util.Collection;
import java.util.Objects;
import org.springframework.cache.Cache;
import org.springframework.cache.support.AbstractCacheManager;

/** Creates the configured caches at the start, so that a wrong setting fails it, and the others on first use. */
final class GrammeCacheManager extends AbstractCacheManager {
    private final Gramme gramme;
    private final GrammeProperties properties;
    private final TrustedClasses classes;
    private final Outage outage;

    GrammeCacheManager(Gramme gramme, GrammeProperties properties, TrustedClasses classes) {
        if (properties.cache().timeToLive().toSeconds() < 1) {
            throw new IllegalArgumentException("gramme.cache.time-to-live must be at least one second");
        }
        this.gramme = gramme;
        this.properties = properties;
        this.classes = classes;
        this.outage = new Outage(gramme);
    }

    @Override
    protected Collection<Cache> loadCaches() {
        return properties.caches().keySet().stream().map(this::getMissingCache).toList();
    }

    @Override
    protected Cache getMissingCache(String name) {
        GrammeProperties.OneCache own =
                properties.caches().getOrDefault(name, new GrammeProperties.OneCache(null, null));
        SharedCache.Settings settings = new SharedCache.Settings(
                name,
                Objects.requireNonNullElse(own.bucket(), defaultBucket(name)),
                Objects.requireNonNullElse(own.timeToLive(), properties.cache().timeToLive()),
                "");
        return new GrammeCache(name, new SharedCache(gramme, outage, classes, settings));
    }

    /** Two caches may end up in one bucket, where their keys still differ. */
    private static String defaultBucket(String cache) {
        String bucket = "cache-" + cache.replaceAll("[^A-Za-z0-9._-]", "_");
        return bucket.substring(0, Math.min(bucket.length(), 64));
    }
}
