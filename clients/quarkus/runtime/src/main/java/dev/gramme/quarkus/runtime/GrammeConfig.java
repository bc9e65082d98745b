package dev.gramme.quarkus.runtime;

import dev.gramme.quarkus.GrammeClientName;
import io.quarkus.runtime.annotations.ConfigDocMapKey;
import io.quarkus.runtime.annotations.ConfigGroup;
import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import io.smallrye.config.WithDefaults;
import io.smallrye.config.WithParentName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@ConfigMapping(prefix = "quarkus.gramme")
@ConfigRoot(phase = ConfigPhase.RUN_TIME)
public interface GrammeConfig {
    /** The default client. */
    @WithParentName
    ClientConfig defaultClient();

    /** Further clients, for other clusters or access keys. */
    @ConfigDocMapKey("client-name")
    @WithDefaults
    Map<String, ClientConfig> clients();

    /** The caches whose type is {@code gramme}. */
    @ConfigDocMapKey("cache-name")
    @WithDefaults
    Map<String, CacheConfig> caches();

    @ConfigGroup
    interface ClientConfig {
        /** The URLs of the nodes. Without them, Dev Services start a node in dev mode and in tests. */
        Optional<List<String>> urls();

        /** Nodes in other sites, which are used only while those in {@code urls} fail. */
        Optional<List<String>> remoteUrls();

        /** The secret of an access key, or the name of a file that contains it. */
        Optional<String> key();

        /** A PEM file with the cluster's CA. */
        Optional<String> ca();

        /** A configuration of the TLS registry, for example with a client certificate. It replaces {@code ca}. */
        Optional<String> tlsConfigurationName();

        /** The total time for all attempts of a request: 10 s by default. */
        Optional<Duration> timeout();

        /** Whether to use strict quorums. */
        Optional<Boolean> strict();

        /** Whether to use quorums within the local site. */
        Optional<Boolean> local();

        /** Whether to find the other nodes, and send each call to an owner of its key: true by default. */
        Optional<Boolean> discovery();

        /** Whether to ask a second node if the first takes unusually long: true by default. */
        Optional<Boolean> hedging();

        /** The properties that a bucket gets when the application starts, as a JSON object. */
        @ConfigDocMapKey("bucket-name")
        Map<String, String> buckets();
    }

    @ConfigGroup
    interface CacheConfig {
        /** The time after which an entry expires. */
        @WithDefault("1h")
        Duration expireAfterWrite();

        /** The bucket of the entries: by default {@code cache-} and the name of the cache. */
        Optional<String> bucket();

        /** The name of the client. */
        @WithDefault(GrammeClientName.DEFAULT)
        String client();

        /** The type of the values: by default the return type of the cached methods. */
        Optional<String> valueType();

        /** Whether results with transient or ignored fields are stored in the cluster, instead of in each instance. */
        @WithDefault("false")
        boolean shareHiddenFields();
    }
}
