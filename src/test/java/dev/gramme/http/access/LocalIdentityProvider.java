package dev.gramme.http.access;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.gramme.tls.Issuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** A small OpenID Connect provider on this machine. */
public final class LocalIdentityProvider implements AutoCloseable {
    private final HttpServer server;
    private final String issuer;
    private volatile EllipticCurveJsonWebKey key = newKey("first");

    volatile String keysUrl;
    volatile Supplier<String> published = () -> new JsonWebKeySet(key).toJson();

    public LocalIdentityProvider() throws IOException {
        this(HttpServer.create(), "http");
    }

    private LocalIdentityProvider(HttpServer server, String scheme) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer = scheme + "://127.0.0.1:" + server.getAddress().getPort();
        keysUrl = issuer + "/keys";
        serve(
                "/.well-known/openid-configuration",
                () -> "{\"issuer\":\"" + issuer + "\",\"jwks_uri\":\"" + keysUrl + "\"}");
        serve("/keys", () -> published.get());
        server.start();
    }

    /** Returns a provider with a private CA, which it writes to a file. */
    static LocalIdentityProvider withTls(Path authority) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(new Issuer().server(authority)));
        return new LocalIdentityProvider(server, "https");
    }

    private void serve(String path, Supplier<String> json) {
        server.createContext(path, exchange -> {
            byte[] body = json.get().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    static EllipticCurveJsonWebKey newKey(String id) {
        try {
            EllipticCurveJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
            key.setKeyId(id);
            return key;
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    public String issuer() {
        return issuer;
    }

    /** Signs with another key from now on, and publishes only that one. */
    void changeKey() {
        key = newKey("second");
    }

    /** Returns a token of the client {@code checkout} for Gramme. */
    public String token(Consumer<JwtClaims> details) {
        return token(key, details);
    }

    String token(EllipticCurveJsonWebKey signedWith, Consumer<JwtClaims> details) {
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(issuer);
        claims.setAudience("gramme");
        claims.setSubject("checkout");
        claims.setExpirationTimeMinutesInTheFuture(5);
        details.accept(claims);
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setKey(signedWith.getPrivateKey());
        signature.setKeyIdHeaderValue(signedWith.getKeyId());
        signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
        try {
            return signature.getCompactSerialization();
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
