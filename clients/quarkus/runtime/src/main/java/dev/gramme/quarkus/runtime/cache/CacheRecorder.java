package dev.gramme.quarkus.runtime.cache;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.client.Gramme;
import dev.gramme.client.cache.Outage;
import dev.gramme.client.cache.SharedCache;
import dev.gramme.client.cache.TrustedClasses;
import dev.gramme.client.values.Exemptions;
import dev.gramme.client.values.Jackson2Mapper;
import dev.gramme.quarkus.runtime.GrammeClients;
import dev.gramme.quarkus.runtime.GrammeConfig;
import io.quarkus.arc.Arc;
import io.quarkus.cache.Cache;
import io.quarkus.cache.CacheManager;
import io.quarkus.cache.CacheManagerInfo;
import io.quarkus.cache.runtime.CacheManagerImpl;
import io.quarkus.runtime.RuntimeValue;
import io.quarkus.runtime.annotations.Recorder;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/** Offers the cache type {@code gramme} to Quarkus. */
@Recorder
public class CacheRecorder {
    public static final String TYPE = "gramme";

    private static final Logger LOG = Logger.getLogger(CacheRecorder.class);

    private final RuntimeValue<GrammeConfig> config;

    public CacheRecorder(RuntimeValue<GrammeConfig> config) {
        this.config = config;
    }

    /**
     * Returns the provider of the caches.
     *
     * @param returnTypes for each cache, those of its methods
     * @param withLockTimeout the caches that have a method with a {@code lockTimeout}
     */
    public CacheManagerInfo backend(Map<String, String> returnTypes, Set<String> withLockTimeout) {
        return new CacheManagerInfo() {
            @Override
            public boolean supports(CacheManagerInfo.Context context) {
                return context.cacheEnabled() && context.cacheType().equals(TYPE);
            }

            @Override
            public Supplier<CacheManager> get(CacheManagerInfo.Context context) {
                return () -> caches(context.cacheNames(), returnTypes, withLockTimeout);
            }
        };
    }

    private CacheManager caches(Set<String> names, Map<String, String> returnTypes, Set<String> withLockTimeout) {
        Map<String, GrammeConfig.CacheConfig> configured = config.getValue().caches();
        configured.keySet().stream()
                .filter(name -> !names.contains(name))
                .forEach(name -> LOG.warnf(
                        "quarkus.gramme.caches.%s has no effect: the caches of type gramme are %s", name, names));
        TrustedClasses classes = new TrustedClasses(Thread.currentThread().getContextClassLoader(), List.of());
        Exemptions exemptions = new Exemptions(
                new Jackson2Mapper(Arc.container().instance(ObjectMapper.class).get()));
        Map<Gramme, Outage> outages = new HashMap<>();
        Map<String, Cache> caches = new HashMap<>();
        for (String name : names) {
            GrammeConfig.CacheConfig own = Objects.requireNonNull(configured.get(name));
            Gramme gramme = Arc.container().instance(GrammeClients.class).get().get(own.client());
            SharedCache.Settings settings = settings(name, own, returnTypes.getOrDefault(name, ""));
            SharedCache cache = new SharedCache(
                    gramme,
                    outages.computeIfAbsent(gramme, Outage::new),
                    classes,
                    settings,
                    own.shareHiddenFields() ? type -> List.of() : exemptions::hiddenFields);
            caches.put(name, new GrammeCache(name, cache, withLockTimeout.contains(name)));
        }
        return new CacheManagerImpl(caches);
    }

    private static SharedCache.Settings settings(String name, GrammeConfig.CacheConfig own, String returnType) {
        boolean isSetForCaffeine = Stream.of(name, '"' + name + '"')
                .map(key -> "quarkus.cache.caffeine." + key + ".expire-after-write")
                .anyMatch(property -> ConfigProvider.getConfig()
                        .getOptionalValue(property, String.class)
                        .isPresent());
        if (isSetForCaffeine) {
            LOG.warnf(
                    "Caffeine's expiry has no effect on the cache %s. Set quarkus.gramme.caches.%<s.expire-after-write",
                    name);
        }
        try {
            return new SharedCache.Settings(
                    name,
                    own.bucket().orElse("cache-" + name),
                    own.expireAfterWrite(),
                    own.valueType().orElse(returnType));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("quarkus.gramme.caches.\"" + name + "\": " + e.getMessage(), e);
        }
    }
}
