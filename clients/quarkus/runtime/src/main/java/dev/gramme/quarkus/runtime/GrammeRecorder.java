package dev.gramme.quarkus.runtime;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.gramme.client.Gramme;
import dev.gramme.quarkus.ReactiveGramme;
import io.quarkus.arc.Arc;
import io.quarkus.runtime.annotations.Recorder;
import java.util.Set;
import java.util.function.Supplier;

/** Creates the injected clients and buckets. They do not depend on each other, so a mock of one affects no other. */
@Recorder
public class GrammeRecorder {
    /** The three forms of a client and its buckets. */
    public enum Api {
        BLOCKING,
        ASYNC,
        REACTIVE
    }

    public Supplier<Object> client(Api api, String name) {
        return () -> {
            Gramme gramme = clients().get(name);
            return switch (api) {
                case BLOCKING -> gramme;
                case ASYNC -> gramme.async();
                case REACTIVE -> new ReactiveGramme(gramme.async());
            };
        };
    }

    /** @param valueType in Jackson's canonical form */
    public Supplier<Object> bucket(Api api, String client, String name, String valueType) {
        JavaType type = TypeFactory.defaultInstance().constructFromCanonical(valueType);
        return () -> {
            Gramme gramme = clients().get(client);
            return switch (api) {
                case BLOCKING -> gramme.bucket(name, type);
                case ASYNC -> gramme.async().bucket(name, type);
                case REACTIVE -> new ReactiveGramme(gramme.async()).bucket(name, type);
            };
        };
    }

    public void start(Set<String> injected) {
        clients().start(injected);
    }

    private static GrammeClients clients() {
        return Arc.container().instance(GrammeClients.class).get();
    }
}
