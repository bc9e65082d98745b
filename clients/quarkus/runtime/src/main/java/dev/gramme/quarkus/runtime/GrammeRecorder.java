package dev.gramme.quarkus.runtime;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.datatype.jdk8.Jdk8TypeModifier;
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
        JavaType type = withOptionals(TypeFactory.defaultInstance().constructFromCanonical(valueType));
        return () -> {
            Gramme gramme = clients().get(client);
            return switch (api) {
                case BLOCKING -> gramme.bucket(name, type);
                case ASYNC -> gramme.async().bucket(name, type);
                case REACTIVE -> new ReactiveGramme(gramme.async()).bucket(name, type);
            };
        };
    }

    /** Jackson's parser of type names skips the step that makes an Optional known to its module. */
    private static JavaType withOptionals(JavaType type) {
        JavaType[] arguments = type.getBindings().getTypeParameters().stream()
                .map(GrammeRecorder::withOptionals)
                .toArray(JavaType[]::new);
        TypeFactory types = TypeFactory.defaultInstance().withModifier(new Jdk8TypeModifier());
        return arguments.length == 0
                ? types.constructType(type.getRawClass())
                : types.constructParametricType(type.getRawClass(), arguments);
    }

    public void start(Set<String> injected) {
        clients().start(injected);
    }

    private static GrammeClients clients() {
        return Arc.container().instance(GrammeClients.class).get();
    }
}
