package dev.gramme.http.access;

import dev.gramme.model.version.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies OpenID Connect access tokens (JWTs) with the public keys that their issuer has published, and extracts the
 * subject and its roles, from which the client's permissions follow. An instance has one fixed set of keys:
 * {@link IdentityProvider} fetches them, and makes a new instance when they change. Valid tokens are cached by their
 * hash until they expire. Thread-safe.
 */
final class ProviderKeys {
    /** Beyond this, the cache is cleared. Checking a token again takes about 0.1 ms. */
    private static final int MAX_REMEMBERED = 10_000;

    private static final int CLOCK_SKEW_SECONDS = 30;

    /** @param endsMillis the wall-clock time at which the token expires */
    record Token(Clients.TokenHolder holder, long endsMillis) {}

    private final String published;
    private final String rolesClaim;
    private final JwtConsumer consumer;
    private final Map<Bytes, Token> remembered = new ConcurrentHashMap<>();

    /**
     * @param published a key set (RFC 7517) as JSON
     * @throws JoseException if it is not one
     */
    ProviderKeys(String published, String issuer, String audience, String rolesClaim) throws JoseException {
        this.published = published;
        this.rolesClaim = rolesClaim;
        this.consumer = new JwtConsumerBuilder()
                .setVerificationKeyResolver(
                        new JwksVerificationKeyResolver(new JsonWebKeySet(published).getJsonWebKeys()))
                // Only asymmetric algorithms: with an HMAC, anybody could sign with the published keys.
                .setJwsAlgorithmConstraints(
                        ConstraintType.PERMIT,
                        AlgorithmIdentifiers.RSA_USING_SHA256,
                        AlgorithmIdentifiers.RSA_USING_SHA384,
                        AlgorithmIdentifiers.RSA_USING_SHA512,
                        AlgorithmIdentifiers.RSA_PSS_USING_SHA256,
                        AlgorithmIdentifiers.RSA_PSS_USING_SHA384,
                        AlgorithmIdentifiers.RSA_PSS_USING_SHA512,
                        AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256,
                        AlgorithmIdentifiers.ECDSA_USING_P384_CURVE_AND_SHA384,
                        AlgorithmIdentifiers.ECDSA_USING_P521_CURVE_AND_SHA512,
                        AlgorithmIdentifiers.EDDSA)
                .setExpectedIssuer(issuer)
                .setExpectedAudience(audience)
                .setRequireSubject()
                .setRequireExpirationTime()
                .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                .build();
    }

    String published() {
        return published;
    }

    /**
     * @return null if the token is not valid
     * @throws UnresolvableKeyException if it is signed by none of these keys
     */
    @Nullable
    Token check(String text, Bytes hash, long wallMillis) throws UnresolvableKeyException {
        Token known = remembered.get(hash);
        if (known != null && wallMillis < known.endsMillis()) {
            return known;
        }
        try {
            JwtClaims claims = consumer.processToClaims(text);
            Token token = new Token(
                    new Clients.TokenHolder(claims.getSubject(), roles(claims)),
                    claims.getExpirationTime().getValueInMillis());
            if (remembered.size() >= MAX_REMEMBERED) {
                remembered.clear();
            }
            remembered.put(hash, token);
            return token;
        } catch (InvalidJwtException e) {
            if (e.getCause() instanceof UnresolvableKeyException unknown) {
                throw unknown;
            }
            return null;
        } catch (MalformedClaimException e) {
            return null;
        }
    }

    /**
     * The roles are a list, or words in one text, as in the claim {@code scope}. A role in a list is not split at its
     * spaces.
     */
    private SortedSet<String> roles(JwtClaims claims) {
        SortedSet<String> roles = new TreeSet<>();
        Object claim = find(claims.getClaimsMap(), rolesClaim);
        if (claim instanceof String words) {
            Collections.addAll(roles, words.split(" "));
        } else if (claim instanceof Collection<?> list) {
            list.forEach(role -> roles.add(String.valueOf(role)));
        }
        return roles;
    }

    /** Finds a claim by its name, or inside of others by a path with dots. A name may have dots too. */
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        Object found = claims.get(path);
        for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                found = find(inner, path.substring(dot + 1));
            }
        }
        return found;
    }
}
