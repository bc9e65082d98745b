package dev.gramme.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The key manager of a node's HTTPS server, whose certificate can be replaced while the server runs.
 *
 * <p>A handshake first chooses an alias, and later asks for the certificate and the key of that alias. A renewal in
 * between must not pair the old certificate with the new key. So each alias is prefixed with the number of its renewal,
 * and the previous credentials stay available. Thread-safe.
 */
public final class RenewedKeys extends X509ExtendedKeyManager {
    /**
     * @param number the prefix of its aliases, because a handshake asks for an alias first and for its key later
     * @param before the previous certificate, for handshakes that began with it
     */
    private record Renewal(
            int number,
            X509ExtendedKeyManager keys,
            @Nullable Renewal before) {
        @Nullable
        String prefixed(@Nullable String alias) {
            return alias == null ? null : number + ":" + alias;
        }
    }

    private volatile Renewal current;

    public RenewedKeys(Credentials credentials) {
        current = new Renewal(0, manager(credentials), null);
    }

    private static X509ExtendedKeyManager manager(Credentials credentials) {
        return (X509ExtendedKeyManager) credentials.keyManagers()[0];
    }

    /** Uses other credentials from the next connection on. */
    public synchronized void renew(Credentials credentials) {
        Renewal last = current;
        current = new Renewal(last.number() + 1, manager(credentials), new Renewal(last.number(), last.keys(), null));
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        Renewal now = current;
        return now.prefixed(now.keys().chooseEngineServerAlias(keyType, issuers, engine));
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        Renewal now = current;
        return now.prefixed(now.keys().chooseServerAlias(keyType, issuers, socket));
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        Renewal owner = owner(alias);
        return owner == null ? null : owner.keys().getCertificateChain(alias.split(":", 2)[1]);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        Renewal owner = owner(alias);
        return owner == null ? null : owner.keys().getPrivateKey(alias.split(":", 2)[1]);
    }

    private @Nullable Renewal owner(String alias) {
        for (Renewal each = current; each != null; each = each.before()) {
            if (alias.startsWith(each.number() + ":")) {
                return each;
            }
        }
        return null;
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        throw new UnsupportedOperationException("a handshake does not ask for all names");
    }

    /** A server never acts as a client. */
    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }
}
