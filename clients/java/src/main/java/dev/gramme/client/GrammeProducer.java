package dev.gramme.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import org.eclipse.microprofile.config.Config;

/** Lets CDI inject a {@link Gramme}, from the properties {@code gramme.client.*} and the application's mapper. */
@Dependent
class GrammeProducer {
    @Produces
    @Singleton
    Gramme gramme(Config config, Instance<ObjectMapper> mapper) {
        Gramme.Builder builder = Gramme.builder(config.getValue("gramme.client.urls", String[].class));
        String key = config.getOptionalValue("gramme.client.key", String.class).orElse(null);
        if (key != null) {
            builder.key(Secrets.resolve("gramme.client.key", key));
        }
        config.getOptionalValue("gramme.client.ca", String.class).map(Path::of).ifPresent(builder::ca);
        config.getOptionalValue("gramme.client.timeout", Duration.class).ifPresent(builder::timeout);
        config.getOptionalValue("gramme.client.strict", Boolean.class).ifPresent(builder::strict);
        config.getOptionalValue("gramme.client.discovery", Boolean.class).ifPresent(builder::discovery);
        config.getOptionalValue("gramme.client.hedging", Boolean.class).ifPresent(builder::hedging);
        config.getOptionalValue("gramme.client.local", Boolean.class).ifPresent(builder::local);
        config.getOptionalValue("gramme.client.remote-urls", String[].class).ifPresent(builder::remote);
        return (mapper.isResolvable() ? builder.mapper(mapper.get()) : builder).connect();
    }

    void close(@Disposes Gramme gramme) {
        gramme.close();
    }
}
