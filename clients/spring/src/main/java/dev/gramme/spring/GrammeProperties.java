package dev.gramme.spring;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The properties {@code gramme.*}. An unknown one fails the start.
 *
 * @param urls The URLs of the nodes.
 * @param remoteUrls Nodes in other sites, which are used only while the others fail.
 * @param key The secret of an access key, or the name of a file that contains it.
 * @param ca A PEM file with the cluster's CA.
 * @param sslBundle Instead of a CA, the name of an SSL bundle, for example with a client certificate.
 * @param timeout The total time for all attempts of a request.
 * @param strict Whether to use strict quorums.
 * @param local Whether to use quorums within the local site.
 * @param discovery Whether to find the other nodes, and send each call to an owner of its key.
 * @param hedging Whether to ask a second node if the first takes unusually long.
 * @param buckets The properties that each bucket gets when the application starts, as a JSON object.
 * @param caches The settings of single caches, by their names.
 */
@ConfigurationProperties(prefix = "gramme", ignoreUnknownFields = false)
public record GrammeProperties(
        @DefaultValue List<String> urls,
        @DefaultValue List<String> remoteUrls,
        @DefaultValue("") String key,
        @DefaultValue("") String ca,
        @DefaultValue("") String sslBundle,

        @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
        Duration timeout,

        boolean strict,
        boolean local,
        @DefaultValue("true") boolean discovery,
        @DefaultValue("true") boolean hedging,
        @DefaultValue Map<String, String> buckets,
        @DefaultValue AllCaches cache,
        @DefaultValue Map<String, OneCache> caches,
        @DefaultValue Sessions session) {
    /**
     * The settings of all caches.
     *
     * @param enabled Whether caches are kept in Gramme.
     * @param timeToLive The time after which an entry expires.
     * @param trustedPackages The packages of cached classes, other than the application's own.
     */
    public record AllCaches(
            @DefaultValue("true") boolean enabled,

            @DefaultValue("1h") @DurationUnit(ChronoUnit.SECONDS)
            Duration timeToLive,

            @DefaultValue List<String> trustedPackages) {}

    /**
     * The settings of one cache.
     *
     * @param timeToLive The time after which an entry expires.
     * @param bucket The bucket of the entries: by default "cache-" and the name of the cache.
     */
    public record OneCache(
            @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration timeToLive,
            @Nullable String bucket) {}

    /**
     * The settings of Spring Session.
     *
     * @param enabled Whether sessions are kept in Gramme.
     * @param bucket The strong bucket of the sessions.
     */
    public record Sessions(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("spring-sessions") String bucket) {}

    /** Leaves out the secret. */
    @Override
    public String toString() {
        return "GrammeProperties" + urls;
    }
}
