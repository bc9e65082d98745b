package dev.gramme.client.cache;

import dev.gramme.client.values.Fields;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Decides which classes an entry may name, so that write access to a bucket does not allow creating arbitrary objects
 * in the application. It trusts the given packages, those of the results that this process has cached, and those that
 * the fields of such classes declare, each with its subpackages. Thread-safe.
 */
public final class TrustedClasses {
    private static final Pattern PACKAGE = Pattern.compile("(?U)(?:\\[L)?((?:\\w+\\.)+)");

    private final ClassLoader loader;
    private final Set<String> packages = ConcurrentHashMap.newKeySet();
    private final Map<String, Class<?>> known = new ConcurrentHashMap<>();

    public TrustedClasses(ClassLoader loader, Collection<String> packages) {
        this.loader = loader;
        packages.forEach(name -> this.packages.add(name + '.'));
    }

    /** Trusts the packages in the name of a type, such as {@code java.util.List<shop.Price>}. */
    void trust(String typeName) {
        PACKAGE.matcher(typeName).results().forEach(match -> packages.add(match.group(1)));
    }

    void trust(Class<?> type) {
        if (known.put(type.getName(), type) == null) {
            trust(type.getTypeName());
            Fields.of(type).forEach(field -> trust(field.getGenericType().getTypeName()));
        }
    }

    /** The JDK's classes pass, for enums and arrays. {@link Shape} refuses to create any other of them. */
    Class<?> load(String name) throws ClassNotFoundException {
        Class<?> type = known.get(name);
        if (type == null) {
            type = Class.forName(name, false, loader);
            String home = type.getPackageName() + '.';
            if (!home.startsWith("java.") && packages.stream().noneMatch(home::startsWith)) {
                throw new ClassNotFoundException(name + " is not a known class of results");
            }
            trust(type);
        }
        return type;
    }
}
