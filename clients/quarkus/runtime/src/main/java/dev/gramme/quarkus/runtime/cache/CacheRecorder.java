package dev.gramme.quarkus.runtime.cache;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.client.Gramme;
import dev.gramme.quarkus.ReactiveBucket;
import dev.gramme.quarkus.ReactiveGramme;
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
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Offers the cache type {@code gramme} to Quarkus. */
@Recorder
public class CacheRecorder {
    public static final String TYPE = "gramme";

    private static final Pattern BUCKET_NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private final RuntimeValue<GrammeConfig> config;

    public CacheRecorder(RuntimeValue<GrammeConfig> config) {
        this.config = config;
    }

    /** @param returnTypes for each cache whose methods agree on one, in Jackson's canonical form */
    public CacheManagerInfo backend(Map<String, String> returnTypes) {
        return new CacheManagerInfo() {
            @Override
            public boolean supports(CacheManagerInfo.Context context) {
                return context.cacheEnabled() && context.cacheType().equals(TYPE);
            }

            @Override
            public Supplier<CacheManager> get(CacheManagerInfo.Context context) {
                return () -> new CacheManagerImpl(context.cacheNames().stream()
                        .collect(Collectors.toMap(name -> name, name -> cache(name, returnTypes.get(name)))));
            }
        };
    }

    private Cache cache(String name, @Nullable String returnType) {
        GrammeConfig.CacheConfig own =
                Objects.requireNonNull(config.getValue().caches().get(name));
        String prefix = "quarkus.gramme.caches.\"" + name + "\".";
        String type = own.valueType().orElse(returnType);
        if (type == null) {
            throw new ConfigurationException("The values of the cache " + name + " have no known type. Let all its"
                    + " @CacheResult methods return the same concrete type, or set " + prefix + "value-type");
        }
        String bucket = own.bucket().orElse("cache-" + name);
        if (!BUCKET_NAME.matcher(bucket).matches()) {
            throw new ConfigurationException("'" + bucket + "' can't be the name of a bucket. Set " + prefix
                    + "bucket to at most 64 letters, digits, dots, dashes or underscores");
        }
        ObjectMapper mapper = Arc.container().instance(ObjectMapper.class).get();
        Gramme gramme = Arc.container().instance(GrammeClients.class).get().get(own.client());
        // Each sibling is a valid result, so the bucket needs no conflict policy, and the access key no admin right.
        ReactiveBucket<String> entries = new ReactiveGramme(gramme.async())
                .bucket(bucket, String.class)
                .mergingWith(BinaryOperator.maxBy(String::compareTo))
                .expiringAfter(own.expireAfterWrite());
        return new GrammeCache(name, entries, mapper, mapper.getTypeFactory().constructFromCanonical(type));
    }
}
