package dev.gramme.client;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Gramme cluster. It is thread-safe, so share one in the whole application. With CDI, inject it.
 *
 * <pre>{@code
 * Gramme gramme = Gramme.connect("http://127.0.0.1:8081", "http://127.0.0.1:8082");
 * Bucket<Cart> carts = gramme.bucket("carts", Cart.class).mergingWith(Cart::union);
 * carts.update("ann", Cart.EMPTY, cart -> cart.with("tea"));
 * }</pre>
 */
public final class Gramme implements AutoCloseable {
    private static final long PROBE_NANOS = 1_000_000_000;
    private static final int MAX_PROBES = 40;

    final Requests requests;
    final ObjectMapper mapper;
    private final HttpClient http;
    private final Nodes nodes;
    /** A bucket that is strong stays so. */
    private final Set<String> strongBuckets = ConcurrentHashMap.newKeySet();

    private Gramme(Builder builder) {
        HttpClient client = builder.http.build();
        http = client;
        nodes = new Nodes(builder.urls, builder.remoteUrls, () -> client, builder.authorization);
        requests = new Requests(nodes, builder.timeout, builder.isLocal ? "local" : builder.isStrict ? "strict" : "");
        mapper = builder.mapper != null
                ? builder.mapper
                : new ObjectMapper()
                        .findAndRegisterModules()
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    /** Returns a client with the default settings. Name several nodes, so that it can fail over. */
    public static Gramme connect(String... urls) {
        return builder(urls).connect();
    }

    public static Builder builder(String... urls) {
        return new Builder(List.of(urls));
    }

    public <T> Bucket<T> bucket(String name, Class<T> type) {
        return new Bucket<>(this, name, mapper.constructType(type), null, null, null);
    }

    /** Returns a bucket for a generic type, such as {@code Set<String>}. */
    public <T> Bucket<T> bucket(String name, TypeReference<T> type) {
        return new Bucket<>(this, name, mapper.constructType(type), null, null, null);
    }

    /**
     * Sets properties of a bucket, such as {@code Map.of("consistency", "strong")}. Then it waits up to two seconds for
     * each node that answers to learn of them.
     */
    public void configure(String bucket, Map<String, ?> properties) {
        String path = "/v1/buckets/" + Bucket.encode(bucket);
        JsonNode set = set(path, Answer.JSON.valueToTree(properties));
        for (String node : nodes.urls()) {
            for (int probes = 0; probes < MAX_PROBES; probes++) {
                Answer answer = requests.ask(node, path, PROBE_NANOS, request -> request);
                if (answer.status() != 200
                        || properties.keySet().stream()
                                .allMatch(p -> set.path(p).equals(answer.json().path(p)))) {
                    break;
                }
                Requests.pause(2 * PROBE_NANOS / MAX_PROBES);
            }
        }
    }

    /** A change may need a majority of the members, but a service whose bucket is set up must start without one. */
    private JsonNode set(String path, JsonNode wanted) {
        try {
            return requests.write("PUT", path, wanted.toString(), () -> false).json();
        } catch (GrammeException e) {
            Answer present = requests.ask(nodes.order(0).get(0), path, PROBE_NANOS, request -> request);
            if (present.status() == 200
                    && wanted.properties().stream()
                            .allMatch(p -> p.getValue().equals(present.json().get(p.getKey())))) {
                return present.json();
            }
            throw e;
        }
    }

    /** Begins a transaction. Nothing is sent before its commit. */
    public Transaction transaction() {
        return new Transaction(requests);
    }

    /** Whether any node is ready for requests, for a health check. Each node gets a second to answer. */
    public boolean isReady() {
        return nodes.order(0).stream()
                .anyMatch(n ->
                        requests.ask(n, "/q/health/ready", PROBE_NANOS, r -> r).status() == 200);
    }

    boolean isStrong(String bucket) {
        if (!strongBuckets.contains(bucket)
                && requests.read("/v1/buckets/" + Bucket.encode(bucket))
                        .json()
                        .path("consistency")
                        .asText()
                        .equals("strong")) {
            strongBuckets.add(bucket);
        }
        return strongBuckets.contains(bucket);
    }

    /** Waits for the requests in flight and closes the connections. Before Java 21, the garbage collector does that. */
    @Override
    public void close() {
        try {
            if (AutoCloseable.class.isInstance(http)) {
                AutoCloseable.class.cast(http).close();
            }
        } catch (Exception e) {
            throw new IllegalStateException("can't close the connections", e);
        }
    }

    /** The settings of a client. */
    public static final class Builder {
        private final List<String> urls;
        private final HttpClient.Builder http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        private Supplier<String> authorization = () -> "";
        private Duration timeout = Duration.ofSeconds(10);
        private boolean isStrict;
        private boolean isLocal;
        private List<String> remoteUrls = List.of();
        private @Nullable ObjectMapper mapper;

        private Builder(List<String> urls) {
            this.urls = urls;
        }

        /** Authenticates with the secret of an access key. */
        public Builder key(String secret) {
            return token(() -> secret);
        }

        /** Authenticates with tokens of an identity provider. Each call asks the supplier, which should cache. */
        public Builder token(Supplier<String> token) {
            authorization = () -> {
                String text = token.get().strip();
                if (!text.chars().allMatch(c -> c > ' ' && c < 0x7F)) {
                    // Java's own message would show the secret.
                    throw new IllegalStateException("the secret or token has a character that HTTP can't carry");
                }
                return "Bearer " + text;
            };
            return this;
        }

        /** Trusts the CAs in a PEM file, and no others. */
        public Builder ca(Path file) {
            try (InputStream pem = Files.newInputStream(file)) {
                KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                for (Certificate authority :
                        CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                    store.setCertificateEntry("ca-" + store.size(), authority);
                }
                if (store.size() == 0) {
                    throw new CertificateException("it has no certificate");
                }
                TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
                trust.init(store);
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(null, trust.getTrustManagers(), null);
                return sslContext(context);
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalArgumentException(file + " can't be read as a CA in PEM format: " + e, e);
            }
        }

        /** Sets up TLS in your own way, for example with a client certificate. This replaces {@link #ca}. */
        public Builder sslContext(SSLContext context) {
            http.sslContext(context);
            return this;
        }

        /** Sets the time for all attempts of a request: 10 s by default. Only reads and transactions get more. */
        public Builder timeout(Duration time) {
            if (time.toMillis() < 10 || time.toDays() > 0) {
                throw new IllegalArgumentException("the timeout must be at least 10 ms and less than a day: " + time);
            }
            timeout = time;
            return this;
        }

        /** Counts only the owners of a key towards its quorums, so that reads see all writes if R + W exceeds N. */
        public Builder strict(boolean strict) {
            isStrict = strict;
            return this;
        }

        /** Names nodes in other data centres. They are asked only while those of the own site fail. */
        public Builder remote(String... urls) {
            remoteUrls = List.of(urls);
            return this;
        }

        /**
         * Uses {@code quorum=local}, so that reads see all writes of their own site. This overrides {@link #strict}.
         */
        public Builder local(boolean local) {
            isLocal = local;
            return this;
        }

        /** Sets the mapper for values. The default one has the modules on the class path, and skips unknown fields. */
        public Builder mapper(ObjectMapper values) {
            mapper = values;
            return this;
        }

        /** Returns the client. It opens connections when it needs them. */
        public Gramme connect() {
            return new Gramme(this);
        }
    }
}
