package dev.gramme.spring.cache;

import dev.gramme.client.Gramme;
import dev.gramme.client.cache.Outage;
import dev.gramme.client.cache.SharedCache;
import dev.gramme.client.cache.TrustedClasses;
import dev.gramme.spring.GrammeProperties;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.Cache;
import org.springframework.cache.transaction.AbstractTransactionSupportingCacheManager;
import org.springframework.context.ApplicationContext;

/**
 * Keeps caches in Gramme. It creates the configured ones at the start, so that a wrong setting fails it, and the others
 * on first use. To combine it with other managers, declare it as a bean. Call its setters before that is initialised.
 */
public class GrammeCacheManager extends AbstractTransactionSupportingCacheManager {
    private final Gramme gramme;
    private final CacheSettings settings;
    private final TrustedClasses classes;
    private final Outage outage;
    private final Map<String, Duration> timesToLive = new HashMap<>();
    private final Map<String, SharedCache> created = new LinkedHashMap<>();
    private BiConsumer<String, SharedCache> observer = (name, cache) -> {};
    private List<String> names;
    private boolean allowsRuntimeCreation = true;

    /** @param context supplies the properties, and the packages whose classes an entry may name */
    public GrammeCacheManager(Gramme gramme, ApplicationContext context) {
        Binder binder = Binder.get(context.getEnvironment());
        GrammeProperties properties = context.getBeanProvider(GrammeProperties.class)
                .getIfAvailable(() -> binder.bindOrCreate("gramme", GrammeProperties.class));
        List<String> packages = new ArrayList<>(properties.cache().trustedPackages());
        packages.add("org.springframework.security.core");
        if (AutoConfigurationPackages.has(context)) {
            packages.addAll(AutoConfigurationPackages.get(context));
        }
        this.gramme = gramme;
        this.settings = new CacheSettings(properties, context.getEnvironment());
        this.classes = new TrustedClasses(Objects.requireNonNull(context.getClassLoader()), packages);
        this.outage = new Outage(gramme);
        this.names = binder.bind("spring.cache.cache-names", Bindable.listOf(String.class))
                .orElseGet(List::of);
    }

    /** Names the caches that exist from the start, in place of {@code spring.cache.cache-names}. */
    public void setCacheNames(Collection<String> cacheNames) {
        names = List.copyOf(cacheNames);
    }

    /** With false, a {@code CompositeCacheManager} asks its next manager for any cache that is not declared. */
    public void setAllowRuntimeCacheCreation(boolean allowed) {
        allowsRuntimeCreation = allowed;
    }

    /** Overrides the properties for one cache. */
    public void setTimeToLive(String cache, Duration time) {
        timesToLive.put(cache, time);
    }

    @Override
    protected Collection<Cache> loadCaches() {
        return declaredNames().map(this::create).toList();
    }

    @Override
    protected @Nullable Cache getMissingCache(String name) {
        return allowsRuntimeCreation || declaredNames().anyMatch(name::equals) ? create(name) : null;
    }

    private Stream<String> declaredNames() {
        List<String> own = Stream.concat(names.stream(), timesToLive.keySet().stream())
                .distinct()
                .toList();
        return Stream.concat(own.stream(), settings.namesBesides(own));
    }

    private synchronized Cache create(String name) {
        return new GrammeCache(name, created.computeIfAbsent(name, first -> {
            SharedCache.Settings configured = settings.of(name);
            Duration time = timesToLive.getOrDefault(name, configured.timeToLive());
            SharedCache cache = new SharedCache(
                    gramme, outage, classes, new SharedCache.Settings(name, configured.bucket(), time, ""));
            observer.accept(name, cache);
            return cache;
        }));
    }

    /** Reports the present caches, and each later one. */
    synchronized void observe(BiConsumer<String, SharedCache> ofCaches) {
        observer = ofCaches;
        created.forEach(ofCaches);
    }
}
