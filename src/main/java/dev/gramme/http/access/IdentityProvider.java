package dev.gramme.http.access;

import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jose4j.http.Get;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;

/**
 * The OpenID Connect provider whose access tokens authenticate clients, as an alternative to the secrets of access
 * keys.
 *
 * <p>The provider signs its tokens, and publishes the keys by which others check them. The node fetches these keys at
 * its start, every ten minutes, and when a token names a key that it does not know. Requests never wait for the
 * provider.
 *
 * <p>Quarkus has the extension {@code quarkus-smallrye-jwt} for such tokens, but with it requests wait for the
 * provider: the first one with a token, and another one whenever the keys have expired. It also has to be told where
 * the keys are, which this class learns from the issuer.
 */
@Singleton
public class IdentityProvider {
    private static final Logger LOG = Logger.getLogger("gramme");

    /** Where a provider describes itself (OpenID Connect Discovery 1.0, section 4). */
    private static final String DESCRIPTION = "/.well-known/openid-configuration";

    private static final long REFRESH_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** The least time between two fetches: tokens may name any key. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int TIMEOUT_MILLIS = 5_000;

    private final Optional<String> issuer;
    private final String audience;
    private final String rolesClaim;
    private final long pauseNanos;
    private volatile @Nullable ProviderKeys keys;
    private volatile long fetchedNanos;
    private boolean isFetching;
    private String lastFailure = "";

    @Inject
    public IdentityProvider(NodeConfig config) {
        this(config, PAUSE_NANOS);
    }

    /** @param pauseNanos the least time between two fetches */
    IdentityProvider(NodeConfig config, long pauseNanos) {
        this.pauseNanos = pauseNanos;
        issuer = config.get(Settings.OIDC_ISSUER);
        audience = config.get(Settings.OIDC_AUDIENCE);
        rolesClaim = config.get(Settings.OIDC_ROLES);
        fetchedNanos = System.nanoTime() - pauseNanos;
        if (issuer.isPresent()) {
            fetchSoon();
        }
    }

    boolean isConfigured() {
        return issuer.isPresent();
    }

    /**
     * Checks a token.
     *
     * @param hash of the token
     * @return null if it is not valid
     * @throws ProblemException if the provider's keys are not known yet
     */
    ProviderKeys.@Nullable Token check(String token, Bytes hash, long wallMillis) {
        ProviderKeys known = keys;
        if (known == null) {
            fetchSoon();
            throw notReady();
        }
        if (System.nanoTime() - fetchedNanos > REFRESH_NANOS) {
            fetchSoon();
        }
        try {
            return known.check(token, hash, wallMillis);
        } catch (UnresolvableKeyException e) {
            if (fetchSoon()) {
                throw notReady();
            }
            return null;
        }
    }

    private static ProblemException notReady() {
        return ProblemKind.NOT_READY.exception(
                "this node is fetching the identity provider's keys and can't check the token yet");
    }

    /**
     * Fetches the keys in the background, unless that was done a moment ago.
     *
     * @return whether they are being fetched now
     */
    private synchronized boolean fetchSoon() {
        if (!isFetching && System.nanoTime() - fetchedNanos >= pauseNanos) {
            isFetching = true;
            Thread.startVirtualThread(this::fetch);
        }
        return isFetching;
    }

    private void fetch() {
        String failure = "";
        try {
            String published = download(issuer.orElseThrow());
            ProviderKeys before = keys;
            if (before == null || !before.published().equals(published)) {
                keys = new ProviderKeys(published, issuer.orElseThrow(), audience, rolesClaim);
            }
        } catch (IOException | JoseException | RuntimeException e) {
            failure = String.valueOf(e.getMessage());
        }
        ended(failure);
    }

    private synchronized void ended(String failure) {
        if (!failure.isEmpty() && !failure.equals(lastFailure)) {
            LOG.warnf("the keys of the identity provider can't be fetched: %s. The node tries again", failure);
        }
        lastFailure = failure;
        fetchedNanos = System.nanoTime();
        isFetching = false;
    }

    /** Returns the provider's key set (RFC 7517) as JSON. */
    private static String download(String issuer) throws IOException, JoseException {
        Get http = new Get();
        http.setConnectTimeout(TIMEOUT_MILLIS);
        http.setReadTimeout(TIMEOUT_MILLIS);
        http.setRetries(0);
        String address = issuer.replaceFirst("/$", "") + DESCRIPTION;
        Map<String, Object> description = JsonUtil.parseJson(http.get(address).getBody());
        if (!issuer.equals(description.get("issuer"))) {
            throw new IOException(address + " belongs to the issuer " + description.get("issuer")
                    + ": if that is your provider, set --oidc-issuer to exactly this value");
        }
        if (!(description.get("jwks_uri") instanceof String keys)) {
            throw new IOException(address + " names no jwks_uri");
        }
        return http.get(keys).getBody();
    }
}
