package dev.gramme.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/** Serves {@code @ServiceConnection} for a container whose image or connection is named {@code gramme}. */
final class GrammeContainerConnections
        extends ContainerConnectionDetailsFactory<Container<?>, GrammeConnectionDetails> {
    private static final int HTTP_PORT = 8080;

    GrammeContainerConnections() {
        super("gramme");
    }

    @Override
    protected GrammeConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements GrammeConnectionDetails {
        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public List<String> getUrls() {
            return List.of((getSslBundle() == null ? "http://" : "https://")
                    + getContainer().getHost()
                    + ':'
                    + getContainer().getMappedPort(HTTP_PORT));
        }

        @Override
        public @Nullable SslBundle getSslBundle() {
            return super.getSslBundle();
        }
    }
}
