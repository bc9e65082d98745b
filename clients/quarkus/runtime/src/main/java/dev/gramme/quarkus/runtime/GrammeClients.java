package dev.gramme.quarkus.runtime;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.client.Gramme;
import dev.gramme.client.Secrets;
import dev.gramme.quarkus.GrammeClientName;
import dev.gramme.quarkus.GrammeCustomizer;
import io.quarkus.arc.All;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/** Creates each client on first use, and closes them with the application. */
@Singleton
public class GrammeClients {
    /** The prefix of the plain client's CDI producer. Its properties configure the default client too. */
    public static final String PRODUCER_PREFIX = "gramme.client.";

    /** Dev Services name their node here too, because a property {@code urls} that is empty overrides theirs. */
    public static final String DEV_SERVICES_PREFIX = "gramme.devservices.url.";

    private final Map<String, Gramme> clients = new ConcurrentHashMap<>();
    private final GrammeConfig config;
    private final ObjectMapper mapper;
    private final Instance<TlsConfigurationRegistry> tls;
    private final List<GrammeCustomizer> customizers;

    GrammeClients(
            GrammeConfig config,
            ObjectMapper mapper,
            Instance<TlsConfigurationRegistry> tls,
            @All List<GrammeCustomizer> customizers) {
        this.config = config;
        this.mapper = mapper;
        this.tls = tls;
        this.customizers = customizers;
    }

    /** Returns the full name of a client's property. */
    public static String property(String client, String name) {
        return "quarkus.gramme." + (client.equals(GrammeClientName.DEFAULT) ? "" : "clients." + client + ".") + name;
    }

    /** @throws ConfigurationException if the client has no URLs */
    public Gramme get(String name) {
        return clients.computeIfAbsent(name, this::connect);
    }

    /** Returns the clients in use, sorted by name. */
    Map<String, Gramme> all() {
        return new TreeMap<>(clients);
    }

    /** Creates the injected clients, so that a wrong configuration fails the start, and sets up all buckets. */
    void start(Set<String> injected) {
        injected.forEach(this::get);
        ensureBuckets(GrammeClientName.DEFAULT);
        config.clients().keySet().forEach(this::ensureBuckets);
    }

    private void ensureBuckets(String client) {
        configOf(client).buckets().forEach((bucket, json) -> {
            try {
                get(client).declare(bucket, mapper.readerForMapOf(Object.class).readValue(json));
            } catch (JsonProcessingException e) {
                throw new ConfigurationException(
                        property(client, "buckets." + bucket)
                                + " must be a JSON object, such as {\"consistency\": \"strong\"}, not " + json,
                        e);
            }
        });
    }

    private GrammeConfig.ClientConfig configOf(String name) {
        return name.equals(GrammeClientName.DEFAULT)
                ? config.defaultClient()
                : Objects.requireNonNull(config.clients().get(name));
    }

    private Gramme connect(String name) {
        GrammeConfig.ClientConfig own = configOf(name);
        Gramme.Builder builder = Gramme.builder(own.urls()
                .map(urls -> urls.toArray(String[]::new))
                .or(() -> ofProducer(name, "urls", String[].class))
                .or(() -> ConfigProvider.getConfig().getOptionalValue(DEV_SERVICES_PREFIX + name, String[].class))
                .orElseThrow(() -> noUrls(name)));
        own.remoteUrls()
                .map(urls -> urls.toArray(String[]::new))
                .or(() -> ofProducer(name, "remote-urls", String[].class))
                .ifPresent(builder::remote);
        own.key()
                .or(() -> ofProducer(name, "key", String.class))
                .map(key -> secret(name, key))
                .ifPresent(builder::key);
        own.ca().or(() -> ofProducer(name, "ca", String.class)).map(Path::of).ifPresent(builder::ca);
        own.tlsConfigurationName().map(tlsName -> sslContext(name, tlsName)).ifPresent(builder::sslContext);
        own.timeout().or(() -> ofProducer(name, "timeout", Duration.class)).ifPresent(builder::timeout);
        own.strict().or(() -> ofProducer(name, "strict", Boolean.class)).ifPresent(builder::strict);
        own.discovery().or(() -> ofProducer(name, "discovery", Boolean.class)).ifPresent(builder::discovery);
        own.hedging().or(() -> ofProducer(name, "hedging", Boolean.class)).ifPresent(builder::hedging);
        own.local().or(() -> ofProducer(name, "local", Boolean.class)).ifPresent(builder::local);
        warnIfUnencrypted(name, own);
        builder.mapper(mapper).tracing(false);
        customizers.forEach(customizer -> customizer.customize(name, builder));
        return builder.connect();
    }

    /** This is no error, because a configuration for production may meet the node of Dev Services. */
    private static void warnIfUnencrypted(String client, GrammeConfig.ClientConfig own) {
        boolean wantsTls = own.ca().isPresent() || own.tlsConfigurationName().isPresent();
        if (wantsTls
                && own.urls().orElse(List.of()).stream()
                        .anyMatch(url -> !url.strip().startsWith("https://"))) {
            Logger.getLogger(GrammeClients.class)
                    .warnf(
                            "The TLS settings have no effect on those %s that don't begin with https://",
                            property(client, "urls"));
        }
    }

    private static <T> Optional<T> ofProducer(String client, String name, Class<T> type) {
        return client.equals(GrammeClientName.DEFAULT)
                ? ConfigProvider.getConfig().getOptionalValue(PRODUCER_PREFIX + name, type)
                : Optional.empty();
    }

    private static ConfigurationException noUrls(String client) {
        String urls = property(client, "urls");
        return new ConfigurationException(
                "The Gramme client has no nodes. Set " + urls + " to their URLs. In dev mode and tests, Dev Services"
                        + " start a node instead if the program gramme is on the PATH, or if you set"
                        + " quarkus.gramme.devservices.program or quarkus.gramme.devservices.image-name",
                Set.of(urls));
    }

    private static String secret(String client, String key) {
        try {
            return Secrets.resolve(property(client, "key"), key);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(e.getMessage(), e);
        }
    }

    private SSLContext sslContext(String client, String name) {
        TlsConfiguration configuration = tls.get()
                .get(name)
                .orElseThrow(() -> new ConfigurationException(property(client, "tls-configuration-name") + " is " + name
                        + ", but there are no properties quarkus.tls." + name + ".*"));
        try {
            return configuration.createSSLContext();
        } catch (Exception e) {
            throw new ConfigurationException("The TLS configuration " + name + " can't be used: " + e, e);
        }
    }

    @PreDestroy
    void close() {
        clients.values().forEach(Gramme::close);
    }
}
