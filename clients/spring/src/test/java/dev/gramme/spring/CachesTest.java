package dev.gramme.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.Gramme;
import dev.gramme.client.Stored;
import dev.gramme.client.cache.SharedCache;
import dev.gramme.spring.cache.GrammeCacheAutoConfiguration;
import dev.gramme.spring.cache.GrammeCacheManager;
import dev.gramme.spring.cache.GrammeCacheMetricsAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.CompositeCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

class CachesTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    GrammeAutoConfiguration.class,
                    GrammeCacheAutoConfiguration.class,
                    GrammeCacheMetricsAutoConfiguration.class,
                    CacheAutoConfiguration.class))
            .withUserConfiguration(StarterTest.Caching.class)
            .withPropertyValues("gramme.urls=" + DevelopmentNode.URL);

    private static Cache cache(ApplicationContext context, String name) {
        return context.getBean(CacheManager.class).getCache(name);
    }

    @Test
    void named_caches_exist_from_the_start_and_later_ones_have_meters_too() {
        application
                .withBean(SimpleMeterRegistry.class)
                .withPropertyValues("spring.cache.cache-names=prices")
                .run(context -> {
                    assertThat(context.getBean(CacheManager.class).getCacheNames())
                            .containsExactly("prices");
                    Cache counted = cache(context, "counted");
                    counted.get("k", () -> 1);
                    counted.get("k", () -> 1);
                    counted.get("k");

                    MeterRegistry meters = context.getBean(MeterRegistry.class);
                    assertThat(Stream.of("hit", "miss")
                                    .map(result -> meters.get("cache.gets")
                                            .tags("cache", "counted", "cache.manager", "cacheManager", "result", result)
                                            .functionCounter()
                                            .count()))
                            .containsExactly(2.0, 1.0);
                });
    }

    @ParameterizedTest
    @CsvSource({"USERSBYLOGIN_TIMETOLIVE, usersByLogin", "ALL_USERS_TIME_TO_LIVE, all-users"})
    void an_environment_variable_reaches_a_cache_of_any_name(String variable, String name) {
        application
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                "systemEnvironment", Map.of("GRAMME_CACHES_" + variable, "3d"))))
                .run(context -> {
                    cache(context, name).put("k", 1);
                    assertLivesForDays(context, name);
                });
    }

    private static void assertLivesForDays(ApplicationContext context, String cache) {
        assertThat(context.getBean(Gramme.class)
                        .bucket("cache-" + cache, String.class)
                        .read(cache + "::k")
                        .flatMap(Stored::expires)
                        .orElseThrow())
                .isAfter(Instant.now().plus(Duration.ofDays(2)));
    }

    @Test
    void another_instance_finds_a_user_of_spring_security_by_a_key_with_a_method() throws Exception {
        Method method = Object.class.getMethod("toString");
        UserDetails user =
                User.withUsername("ann").password("x").roles("B", "A").build();
        application.run(context -> cache(context, "logins").put(new SimpleKey(method, "ann"), user));

        application.run(context -> assertThat(
                        cache(context, "logins").get(new SimpleKey(method, "ann"), UserDetails.class))
                .hasToString(user.toString()));
    }

    @Test
    @Timeout(120)
    void a_service_and_its_repository_may_cache_the_same_key() {
        application.run(context -> {
            Cache cache = cache(context, "nested");
            assertThat(cache.get("k", () -> cache.get("k", () -> 1) + 1)).isEqualTo(2);
        });
    }

    @Test
    void a_customizer_sets_a_time_to_live_and_makes_puts_wait_for_the_commit() {
        CacheManagerCustomizer<GrammeCacheManager> customizer = manager -> {
            manager.setTimeToLive("committed", Duration.ofDays(3));
            manager.setTransactionAware(true);
        };
        application.withBean(CacheManagerCustomizer.class, () -> customizer).run(context -> {
            TransactionSynchronizationManager.initSynchronization();
            try {
                cache(context, "committed").put("k", 1);
                assertThat(cache(context, "committed").get("k")).isNull();
                TransactionSynchronizationUtils.triggerAfterCommit();
            } finally {
                TransactionSynchronizationManager.clear();
            }
            assertLivesForDays(context, "committed");
        });
    }

    static class Combined {
        @Bean
        GrammeCacheManager shared(Gramme gramme, ApplicationContext context) {
            GrammeCacheManager manager = new GrammeCacheManager(gramme, context);
            manager.setCacheNames(List.of("far"));
            manager.setAllowRuntimeCacheCreation(false);
            return manager;
        }

        @Bean
        @Primary
        CacheManager both(GrammeCacheManager shared) {
            return new CompositeCacheManager(shared, new ConcurrentMapCacheManager());
        }
    }

    @Test
    void the_manager_can_be_combined_with_another() {
        application.withUserConfiguration(Combined.class).run(context -> {
            assertThat(cache(context, "far").getNativeCache()).isInstanceOf(SharedCache.class);
            assertThat(cache(context, "near")).isInstanceOf(ConcurrentMapCache.class);
        });
    }
}
