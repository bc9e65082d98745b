package dev.gramme.spring.cache;

import dev.gramme.client.cache.SharedCache;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Gives the caches of each {@link GrammeCacheManager} bean Micrometer's meters, with Spring Boot's tags. Boot's own
 * registrar would miss the caches that are created on first use.
 */
@AutoConfiguration
@ConditionalOnClass(MeterRegistry.class)
public final class GrammeCacheMetricsAutoConfiguration {
    @Bean
    SmartInitializingSingleton grammeCacheMetrics(
            ApplicationContext context, ObjectProvider<MeterRegistry> registries) {
        return () -> registries.ifAvailable(registry -> context.getBeansOfType(CacheManager.class)
                .forEach((bean, manager) -> {
                    if (manager instanceof GrammeCacheManager own) {
                        String tag = bean.replaceFirst("(?i)(?<=.)cacheManager$", "");
                        own.observe((name, cache) -> new Meters(cache, name, tag).bindTo(registry));
                    }
                }));
    }

    private static final class Meters extends CacheMeterBinder<SharedCache> {
        private final SharedCache.Counts counts;

        Meters(SharedCache cache, String name, String manager) {
            super(cache, name, Tags.of("cache.manager", manager, "name", name));
            counts = cache.counts();
        }

        @Override
        protected @Nullable Long size() {
            return null;
        }

        @Override
        protected long hitCount() {
            return counts.hits().sum();
        }

        @Override
        protected Long missCount() {
            return counts.misses().sum();
        }

        @Override
        protected @Nullable Long evictionCount() {
            return null;
        }

        @Override
        protected long putCount() {
            return counts.puts().sum();
        }

        @Override
        protected void bindImplementationSpecificMetrics(MeterRegistry registry) {
            FunctionCounter.builder("cache.removals", counts.removals(), LongAdder::sum)
                    .tags(getTagsWithCacheName())
                    .description("Cache removals")
                    .register(registry);
        }
    }
}
