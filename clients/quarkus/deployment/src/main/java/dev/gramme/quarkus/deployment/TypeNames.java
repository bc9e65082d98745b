package dev.gramme.quarkus.deployment;

import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveHierarchyBuildItem;
import java.util.List;
import java.util.Optional;
import org.jboss.jandex.ParameterizedType;
import org.jboss.jandex.Type;

/** Carries types from the build to the running application, in the form that Jackson parses. */
final class TypeNames {
    private TypeNames() {}

    /** Returns nothing if the type has a variable or a wildcard. */
    static Optional<String> canonical(Type type) {
        return switch (type.kind()) {
            case CLASS, PRIMITIVE -> Optional.of(type.name().toString());
            // This form has no type arguments for the elements of an array.
            case ARRAY ->
                canonical(type.asArrayType().elementType())
                        .filter(element -> !element.contains("<"))
                        .map(element -> type.name().toString());
            case PARAMETERIZED_TYPE -> parameterized(type.asParameterizedType());
            default -> Optional.empty();
        };
    }

    private static Optional<String> parameterized(ParameterizedType type) {
        List<String> arguments = type.arguments().stream()
                .map(TypeNames::canonical)
                .flatMap(Optional::stream)
                .toList();
        return arguments.size() == type.arguments().size()
                ? Optional.of(type.name() + "<" + String.join(",", arguments) + ">")
                : Optional.empty();
    }

    /** Lets a native image find the type's classes by name, including the JDK's, and lets Jackson bind it. */
    static void register(
            Type type,
            BuildProducer<ReflectiveClassBuildItem> classes,
            BuildProducer<ReflectiveHierarchyBuildItem> hierarchies) {
        if (type.kind() == Type.Kind.PRIMITIVE) {
            return;
        }
        hierarchies.produce(ReflectiveHierarchyBuildItem.builder(type)
                .source(GrammeProcessor.FEATURE)
                .unsafeAllocated(true)
                .build());
        canonical(type)
                .ifPresent(name -> classes.produce(
                        ReflectiveClassBuildItem.builder(name.split("[<,>]+")).build()));
    }
}
