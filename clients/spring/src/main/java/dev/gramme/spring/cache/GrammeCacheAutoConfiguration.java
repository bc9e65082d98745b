package dev.gramme.spring.cache;

import dev.gramme.client.Gramme;
import dev.gramme.client.cache.TrustedClasses;
import dev.gramme.spring.GrammeAutoConfiguration;
import dev.gramme.spring.GrammeProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Bean;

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
    GrammeCacheManager cacheManager(Gramme gramme, GrammeProperties properties, ConfigurableListableBeanFactory beans) {
        List<String> packages = new ArrayList<>(properties.cache().trustedPackages());
        if (AutoConfigurationPackages.has(beans)) {
            packages.addAll(AutoConfigurationPackages.get(beans));
        }
        ClassLoader loader = Objects.requireNonNull(beans.getBeanClassLoader());
        return new GrammeCacheManager(gramme, properties, new TrustedClasses(loader, packages));
    }
}
