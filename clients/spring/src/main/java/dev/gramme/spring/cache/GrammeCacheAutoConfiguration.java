package dev.gramme.spring.cache;

import dev.gramme.client.Gramme;
import dev.gramme.spring.GrammeAutoConfiguration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizers;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;

/** Keeps caches in Gramme if the application enables caching, and has chosen no other provider. */
@AutoConfiguration(
        after = GrammeAutoConfiguration.class,
        beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@ConditionalOnBean(CacheAspectSupport.class)
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
@ConditionalOnBooleanProperty(name = "gramme.cache.enabled", matchIfMissing = true)
@ConditionalOnProperty(name = "spring.cache.type", havingValue = "gramme", matchIfMissing = true)
public final class GrammeCacheAutoConfiguration {
    @Bean
    GrammeCacheManager cacheManager(Gramme gramme, ApplicationContext context) {
        GrammeCacheManager manager = new GrammeCacheManager(gramme, context);
        if (ClassUtils.isPresent(
                "org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer", context.getClassLoader())) {
            Customizers.apply(manager, context);
        }
        return manager;
    }

    /** Loaded only if the application has spring-boot-cache. */
    private static final class Customizers {
        static void apply(GrammeCacheManager manager, ApplicationContext context) {
            List<CacheManagerCustomizer<?>> all = new ArrayList<>();
            context.getBeanProvider(CacheManagerCustomizer.class)
                    .orderedStream()
                    .forEach(all::add);
            new CacheManagerCustomizers(all).customize(manager);
        }
    }
}
