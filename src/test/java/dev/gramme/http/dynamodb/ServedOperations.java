package dev.gramme.http.dynamodb;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.gramme.runtime.settings.NodeConfig;
import java.lang.reflect.Constructor;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the operations of DynamoDB's API from the beans that {@link Endpoint} dispatches to. */
public final class ServedOperations {
    private ServedOperations() {}

    public static Set<String> names() throws ReflectiveOperationException {
        Set<String> names = new TreeSet<>();
        for (JavaClass type : new ClassFileImporter().importPath("target/classes/dev/gramme/http/dynamodb")) {
            if (type.isAssignableTo(Operations.class) && !type.isInterface()) {
                // A bean names its operations without its collaborators.
                Constructor<?> bean = type.reflect().getDeclaredConstructors()[0];
                NodeConfig defaults = new NodeConfig(setting -> NodeConfig.Given.of(null, "test"));
                Object[] arguments = Stream.of(bean.getParameterTypes())
                        .map(parameter -> parameter == NodeConfig.class ? defaults : null)
                        .toArray();
                names.addAll(((Operations) bean.newInstance(arguments)).byName().keySet());
            }
        }
        return names;
    }
}
