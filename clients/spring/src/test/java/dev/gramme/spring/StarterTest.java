package dev.gramme.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.Gramme;
import dev.gramme.spring.cache.GrammeCacheAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.testcontainers.containers.Container;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class StarterTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    JacksonAutoConfiguration.class, GrammeAutoConfiguration.class, GrammeCacheAutoConfiguration.class))
            .withPropertyValues("gramme.urls=" + DevelopmentNode.URL);

    record Line(@JsonAlias("qty") int count) {}

    record Hook(
            JsonNode payload,
            ZonedDateTime nextRun,
            OffsetDateTime seen,
            @JsonFormat(pattern = "yyyyMMdd") List<LocalDate> days) {}

    record User(@JsonIgnore boolean locked, UUID run) {}

    @EnableCaching
    @AutoConfigurationPackage
    static class Caching {}

    static class Users {
        @Cacheable("users:all")
        public Optional<User> find(String tenant, long id) {
            return Optional.of(new User(true, UUID.randomUUID()));
        }

        @CacheEvict(cacheNames = "users:all", allEntries = true)
        public void changeAll() {}

        @Cacheable("later")
        public CompletableFuture<UUID> later() {
            return completedFuture(UUID.randomUUID());
        }

        @Cacheable(cacheNames = "shared", sync = true)
        public UUID shared(boolean fails) throws IOException {
            if (fails) {
                throw new IOException("broken");
            }
            return UUID.randomUUID();
        }
    }

    @Test
    void values_and_changes_are_written_by_the_applications_mapper_and_come_back() {
        Hook hook = new Hook(
                JsonMapper.shared().readTree("{\"sum\":5}"),
                ZonedDateTime.parse("2027-03-01T09:00+01:00[Europe/Rome]"),
                OffsetDateTime.parse("2027-03-01T00:30+02:00"),
                List.of());
        application
                .withPropertyValues(
                        "spring.jackson.property-naming-strategy=SNAKE_CASE",
                        "spring.jackson.time-zone=Asia/Tokyo",
                        "gramme.buckets.hooks={\"conflictPolicy\":\"merge\"}")
                .run(context -> {
                    Gramme gramme = context.getBean(Gramme.class);
                    Bucket<Hook> hooks = gramme.bucket("hooks", Hook.class);
                    hooks.put("k", hook);
                    assertThat(hooks.get("k")).contains(hook);

                    hooks.patch(
                            "k",
                            Change.append("/days", LocalDate.of(2027, 1, 2))
                                    .and(Change.set(
                                            "/old",
                                            JsonNodeFactory.instance
                                                    .objectNode()
                                                    .put("two", 2))));
                    assertThat(gramme.bucket("hooks", String.class).get("k").orElseThrow())
                            .contains("next_run", "{\"sum\":5}", "[\"20270102\"]", "{\"two\":2}");
                });
    }

    @Test
    void an_update_keeps_unknown_fields_and_replaces_an_alias() {
        application.run(context -> {
            Gramme gramme = context.getBean(Gramme.class);
            gramme.bucket("lines", String.class).put("k", "[{\"qty\":1,\"note\":1.50},{}]");
            gramme.bucket("lines", Line[].class).update("k", null, lines -> new Line[] {new Line(2), lines[1]});

            assertThat(gramme.bucket("lines", String.class).get("k")).contains("[{\"count\":2,\"note\":1.50},{}]");
        });
    }

    @Test
    void without_the_starter_a_tree_of_jackson_3_is_stored_whole_or_refused() {
        JsonNode tree = JsonMapper.shared().readTree("{\"sum\":5}");
        try (Gramme plain = Gramme.connect(DevelopmentNode.URL)) {
            assertThatThrownBy(() -> plain.bucket("plain", Hook.class).put("k", new Hook(tree, null, null, null)))
                    .hasMessageContaining("can't be read back");
            plain.bucket("plain", Object.class).put("k", List.of(tree));
            assertThat(plain.bucket("plain", String.class).get("k")).contains("[{\"sum\":5}]");
        }
    }

    @Test
    void two_instances_share_their_caches() {
        ApplicationContextRunner caching = application.withUserConfiguration(Caching.class, Users.class);
        caching.run(first -> caching.run(second -> {
            Users one = first.getBean(Users.class);
            Users other = second.getBean(Users.class);
            Optional<User> user = one.find("a", 1);

            assertThat(other.find("a", 1)).isEqualTo(user).isNotEqualTo(other.find("a", 2));
            assertThat(one.later().join()).isEqualTo(other.later().join());
            assertThat(one.shared(false)).isEqualTo(other.shared(false));
            assertThatThrownBy(() -> one.shared(true)).isInstanceOf(IOException.class);
            other.changeAll();
            assertThat(one.find("a", 1)).isNotEqualTo(user);
        }));
    }

    @Test
    void calls_are_observations_and_sampled_ones_carry_their_trace() {
        List<String> seen = new ArrayList<>();
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<SenderContext<Object>>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SenderContext;
            }

            @Override
            public void onStart(SenderContext<Object> call) {
                call.getSetter()
                        .set(
                                call.getCarrier(),
                                "traceparent",
                                call.getContextualName().startsWith("get") ? "01" : "00");
            }

            @Override
            public void onStop(SenderContext<Object> call) {
                seen.add(call.getContextualName()
                        + ' '
                        + call.getLowCardinalityKeyValue("outcome").getValue());
                call.getHighCardinalityKeyValues().forEach(each -> seen.add(each.getKey() + '=' + each.getValue()));
            }
        });
        application
                .withBean(ObservationRegistry.class, () -> registry)
                .run(context -> context.getBean(Gramme.class)
                        .bucket("lines", String.class)
                        .get("none"));
        ObservedCalls calls = new ObservedCalls(registry, (operation, bucket) -> failure -> {});

        assertThat(seen)
                .containsExactly(
                        "get lines ok", "db.collection.name=lines", "db.operation.name=get", "db.system.name=gramme");
        assertThat(calls.started("get", "b").headers()).containsEntry("traceparent", "01");
        assertThat(calls.started("put", "b").headers()).isEmpty();
    }

    @Test
    void sortable_times_are_in_utc_unless_a_field_has_a_pattern() throws IOException {
        record Two(
                ZonedDateTime at,
                @JsonFormat(pattern = "HH:mm") ZonedDateTime own) {}
        ZonedDateTime nine = ZonedDateTime.parse("2027-03-01T09:00+01:00[Europe/Rome]");

        assertThat(new Jackson3Mapper(JsonMapper.shared())
                        .withSortableTimes()
                        .write(new Two(nine, nine), Two.class, null))
                .isEqualTo("{\"at\":\"2027-03-01T08:00:00.000000000Z\",\"own\":\"09:00\"}");
    }

    @Test
    void health_and_metrics_follow_the_client() {
        application.withBean(SimpleMeterRegistry.class).run(context -> {
            HealthIndicator health = context.getBean(HealthIndicator.class);
            assertThat(health.health().getStatus()).isEqualTo(Status.UP);
            assertThat(context.getBean(MeterRegistry.class)
                            .get("gramme.client.calls")
                            .tag("outcome", "ok")
                            .timer()
                            .count())
                    .isOne();
            context.getBean(Gramme.class).close();
            assertThat(health.health().getStatus()).isEqualTo(Status.DOWN);
        });
    }

    @Test
    void it_starts_without_its_optional_libraries() {
        application
                .withClassLoader(new FilteredClassLoader(HealthIndicator.class, MeterRegistry.class))
                .run(context -> assertThat(context)
                        .hasSingleBean(Gramme.class)
                        .doesNotHaveBean("grammeTimers")
                        .doesNotHaveBean("cacheManager"));
    }

    @ParameterizedTest
    @CsvSource({
        "gramme.urls=, Set gramme.urls",
        "gramme.timeuot=1s, gramme.timeuot",
        "gramme.key=/not/mounted, /not/mounted",
        "gramme.ca=ca.crt, https://",
        "gramme.buckets.b.consistency=strong, must be a JSON object",
        "gramme.caches.c.time-to-live=0, one second"
    })
    void a_setting_that_cannot_be_honoured_fails_the_start(String setting, String message) {
        application
                .withUserConfiguration(Caching.class)
                .withPropertyValues(setting)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void an_element_is_written_with_the_fields_of_its_own_class() throws IOException {
        interface Animal {}
        record Dog(String name) implements Animal {}

        assertThat(new Jackson3Mapper(JsonMapper.shared()).write(new Animal[] {new Dog("Rex")}, Animal[].class, null))
                .isEqualTo("[{\"name\":\"Rex\"}]");
    }

    /** Stands for a container, so that the test needs no Docker. */
    static class Containers {
        @Bean
        @ServiceConnection(name = "gramme")
        Container<?> node() {
            return (Container<?>) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Container.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "getHost", "toString" -> "127.0.0.1";
                        case "getMappedPort" ->
                            arguments[0].equals(8080)
                                    ? URI.create(DevelopmentNode.URL).getPort()
                                    : null;
                        case "hashCode" -> 0;
                        case "equals" -> proxy == arguments[0];
                        default -> throw new UnsupportedOperationException(method.getName());
                    });
        }
    }

    @Test
    void a_service_connection_replaces_the_settings_for_production() {
        application
                .withConfiguration(AutoConfigurations.of(ServiceConnectionAutoConfiguration.class))
                .withUserConfiguration(Containers.class)
                .withPropertyValues("gramme.urls=", "gramme.key=/not/mounted")
                .run(context -> assertThat(context.getBean(Gramme.class)
                                .bucket("none", String.class)
                                .get("k"))
                        .isEmpty());
    }
}
