package dev.gramme.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/** Says where the cluster is. Such a bean replaces the properties for the URLs, the access key and TLS. */
public interface GrammeConnectionDetails extends ConnectionDetails {
    List<String> getUrls();

    /** Returns the secret of an access key; null if the cluster needs none. */
    default @Nullable String getKey() {
        return null;
    }

    /** Returns null for plain HTTP, or for the JDK's CAs. */
    default @Nullable SslBundle getSslBundle() {
        return null;
    }
}
