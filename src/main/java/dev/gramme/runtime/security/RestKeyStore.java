package dev.gramme.runtime.security;

import dev.gramme.runtime.settings.QuarkusProperties;
import io.quarkus.tls.runtime.KeyStoreAndKeyCertOptions;
import io.quarkus.tls.runtime.KeyStoreProvider;
import io.smallrye.common.annotation.Identifier;
import io.vertx.core.Vertx;
import io.vertx.core.net.KeyCertOptions;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/** Gives the certificate for clients to Quarkus's TLS registry, from which the REST API takes it. */
@Singleton
@Identifier(QuarkusProperties.TLS_CONFIGURATION)
public final class RestKeyStore implements KeyStoreProvider {
    private final NodeCertificates certificates;

    public RestKeyStore(NodeCertificates certificates) {
        this.certificates = certificates;
    }

    /** Returns null without TLS. */
    @Override
    public @Nullable KeyStoreAndKeyCertOptions getKeyStore(Vertx vertx) {
        return certificates
                .forClients()
                .map(current -> new KeyStoreAndKeyCertOptions(
                        current.keyStore(),
                        KeyCertOptions.wrap(certificates.keysForClients().orElseThrow())))
                .orElse(null);
    }
}
