package dev.gramme.runtime.graal;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.RecomputeFieldValue;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.CipherSuiteFilter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Netty's bindings for OpenSSL out of the executable, which uses the JDK's TLS. Quarkus 3.33.2 does that for an
 * overload that our newer Netty no longer calls. Delete this class when Quarkus is updated.
 */
@TargetClass(SslContext.class)
final class NativeTlsClient {
    /** Only OpenSSL's contexts use it, and an image must not contain a seeded generator. */
    @Alias
    @RecomputeFieldValue(kind = RecomputeFieldValue.Kind.Reset)
    private static @Nullable SecureRandom SESSION_ID_CONTEXT_SALT_GENERATOR;

    private NativeTlsClient() {}

    @Substitute
    static SslContext newClientContextInternal(
            SslProvider engine,
            Provider provider,
            X509Certificate[] trusted,
            TrustManagerFactory trustManagers,
            X509Certificate[] chain,
            PrivateKey key,
            String password,
            KeyManagerFactory keyManagers,
            Iterable<String> ciphers,
            CipherSuiteFilter filter,
            ApplicationProtocolConfig alpn,
            String[] protocols,
            long sessions,
            long sessionSeconds,
            boolean startTls,
            boolean ocsp,
            SecureRandom random,
            String storeType,
            String identification,
            Map.Entry<?, ?>[] options) {
        if (startTls || ocsp) {
            throw new IllegalArgumentException("the native executable supports neither STARTTLS nor OCSP");
        }
        Object context = new JdkContext(
                provider,
                trusted,
                trustManagers,
                chain,
                key,
                password,
                keyManagers,
                ciphers,
                filter,
                alpn,
                protocols,
                sessions,
                sessionSeconds,
                random,
                storeType,
                identification,
                new Resumption());
        return (SslContext) context;
    }

    @TargetClass(className = "io.netty.handler.ssl.JdkSslClientContext")
    static final class JdkContext {
        @Alias
        JdkContext(
                Provider provider,
                X509Certificate[] trusted,
                TrustManagerFactory trustManagers,
                X509Certificate[] chain,
                PrivateKey key,
                String password,
                KeyManagerFactory keyManagers,
                Iterable<String> ciphers,
                CipherSuiteFilter filter,
                ApplicationProtocolConfig alpn,
                String[] protocols,
                long sessions,
                long sessionSeconds,
                SecureRandom random,
                String storeType,
                String identification,
                Resumption resumption) {}
    }

    @TargetClass(className = "io.netty.handler.ssl.ResumptionController")
    static final class Resumption {
        @Alias
        Resumption() {}
    }
}
