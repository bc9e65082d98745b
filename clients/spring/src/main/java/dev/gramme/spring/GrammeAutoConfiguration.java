package dev.gramme.spring;

import dev.gramme.client.AsyncGramme;
import dev.gramme.client.CallListener;
import dev.gramme.client.Gramme;
import dev.gramme.client.Secrets;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.session.ReactiveSessionRepository;
import org.springframework.session.SessionRepository;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Declares the client, and connects it to the health endpoint and to Micrometer if the application has them. */
@AutoConfiguration
@EnableConfigurationProperties(GrammeProperties.class)
public final class GrammeAutoConfiguration {
    private static final ObservedCalls.Timers NO_TIMERS = (operation, bucket) -> failure -> {};

    @Bean
    @ConditionalOnMissingBean
    Gramme gramme(
            GrammeProperties properties,
            ObjectProvider<GrammeConnectionDetails> connections,
            ObjectProvider<JsonMapper> mapper,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<GrammeCustomizer> customizers) {
        GrammeConnectionDetails connection = connections.getIfAvailable();
        Gramme.Builder builder = connection == null ? builder(properties, bundles) : builder(connection);
        builder.timeout(properties.timeout())
                .strict(properties.strict())
                .discovery(properties.discovery())
                .hedging(properties.hedging())
                .local(properties.local())
                .valueMapper(new Jackson3Mapper(mapper.getIfAvailable(JsonMapper::shared)));
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        Gramme gramme = builder.connect();
        try {
            properties.buckets().forEach((bucket, json) -> gramme.declare(bucket, parse(bucket, json)));
        } catch (RuntimeException e) {
            gramme.close();
            throw e;
        }
        return gramme;
    }

    @Bean
    @ConditionalOnMissingBean
    AsyncGramme asyncGramme(Gramme gramme) {
        return gramme.async();
    }

    /** It runs first, so that a listener of the application replaces it. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    GrammeCustomizer grammeMetrics(
            ObjectProvider<ObservationRegistry> registries, ObjectProvider<ObservedCalls.Timers> timers) {
        return builder -> builder.listener(new ObservedCalls(
                registries.getIfUnique(() -> ObservationRegistry.NOOP), timers.getIfAvailable(() -> NO_TIMERS)));
    }

    private static Gramme.Builder builder(GrammeConnectionDetails connection) {
        Gramme.Builder builder = Gramme.builder(connection.getUrls().toArray(String[]::new));
        Optional.ofNullable(connection.getKey()).ifPresent(builder::key);
        Optional.ofNullable(connection.getSslBundle())
                .ifPresent(bundle -> builder.sslContext(bundle.createSslContext()));
        return builder;
    }

    private static Gramme.Builder builder(GrammeProperties properties, ObjectProvider<SslBundles> bundles) {
        if (properties.urls().isEmpty()) {
            throw new IllegalArgumentException("The Gramme client has no nodes. Set gramme.urls to their URLs");
        }
        Gramme.Builder builder = Gramme.builder(properties.urls().toArray(String[]::new))
                .remote(properties.remoteUrls().toArray(String[]::new));
        if (!properties.key().isEmpty()) {
            builder.key(Secrets.resolve("gramme.key", properties.key()));
        }
        if (properties.ca().isEmpty() && properties.sslBundle().isEmpty()) {
            return builder;
        }
        if (!properties.ca().isEmpty() && !properties.sslBundle().isEmpty()) {
            throw new IllegalArgumentException("Set either gramme.ca or gramme.ssl-bundle, not both");
        }
        if (!properties.urls().stream().allMatch(url -> url.startsWith("https://"))) {
            throw new IllegalArgumentException(
                    "With gramme.ca or gramme.ssl-bundle, each of gramme.urls must begin with https://");
        }
        return properties.ca().isEmpty()
                ? builder.sslContext(
                        bundles.getObject().getBundle(properties.sslBundle()).createSslContext())
                : builder.ca(Path.of(properties.ca()));
    }

    private static Map<String, Object> parse(String bucket, String json) {
        try {
            return JsonMapper.shared().readerForMapOf(Object.class).readValue(json);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "gramme.buckets." + bucket + " must be a JSON object, such as {\"consistency\": \"strong\"}, not "
                            + json + ". In YAML, put it in single quotes",
                    e);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class HealthConfiguration {
        @Bean
        @ConditionalOnEnabledHealthIndicator("gramme")
        @ConditionalOnMissingBean(name = "grammeHealthIndicator")
        HealthIndicator grammeHealthIndicator(Gramme gramme) {
            return () -> gramme.isReady()
                    ? Health.up().build()
                    : Health.down().withDetail("reason", "no node is ready").build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class MetricsConfiguration {
        @Bean
        ObservedCalls.Timers grammeTimers(ObjectProvider<MeterRegistry> registries) {
            MeterRegistry registry = registries.getIfAvailable();
            return registry == null
                    ? NO_TIMERS
                    : (operation, bucket) -> {
                        Timer.Sample sample = Timer.start(registry);
                        return failure -> sample.stop(Timer.builder("gramme.client.calls")
                                .description("Duration of calls to Gramme, including retries")
                                .tags(
                                        "operation",
                                        operation,
                                        "bucket",
                                        bucket,
                                        "outcome",
                                        CallListener.outcome(failure))
                                .register(registry));
                    };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SessionRepository.class)
    @ConditionalOnWebApplication
    @ConditionalOnBooleanProperty(name = "gramme.session.enabled", matchIfMissing = true)
    static class SessionCheck {
        @Bean
        SmartInitializingSingleton grammeSessionCheck(ApplicationContext context) {
            return () -> {
                if (context.getBeanNamesForType(SessionRepository.class).length == 0
                        && context.getBeanNamesForType(ReactiveSessionRepository.class).length == 0) {
                    System.getLogger(Gramme.class.getName())
                            .log(
                                    System.Logger.Level.WARNING,
                                    "Sessions stay in this instance's memory. Gramme stores them only for a servlet application with spring-boot-session");
                }
            };
        }
    }
}
