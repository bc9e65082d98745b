package dev.gramme.project.released;

import dev.gramme.client.Gramme;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the public declarations of the Java client on the class path, one a line, and the same on every JDK. */
public final class ClientListing {
    /** The words that most lines would repeat, and {@code synchronized}, on which no caller depends. */
    private static final Pattern OMITTED = Pattern.compile(
            "\\b(public |synchronized |(dev[.]gramme[.]client|java[.](lang|time|util|util[.]function))[.](?=[A-Z]))");

    /** The packages that the client's module does not export. They may change in any release. */
    private static final Pattern INTERNAL = Pattern.compile("dev[.]gramme[.]client[.](json|routing|transport)[.].*");

    private ClientListing() {}

    public static void main(String[] arguments) throws Exception {
        declarations().forEach(System.out::println);
    }

    static SortedSet<String> declarations() throws IOException, URISyntaxException, ClassNotFoundException {
        SortedSet<String> all = new TreeSet<>();
        for (String name : classNames()) {
            Class<?> type = Class.forName(name, /* initialize= */ false, Gramme.class.getClassLoader());
            if (isPublic(type)) {
                declarationsOf(type)
                        .forEach(each -> all.add(OMITTED.matcher(each).replaceAll("")));
            }
        }
        return all;
    }

    private static List<String> classNames() throws IOException, URISyntaxException {
        Path location = Path.of(
                Gramme.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(location)) {
            return classNamesBelow(location);
        }
        try (FileSystem jar = FileSystems.newFileSystem(location)) {
            return classNamesBelow(jar.getPath("/"));
        }
    }

    private static List<String> classNamesBelow(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve("dev/gramme/client"))) {
            return files.map(file -> root.relativize(file).toString())
                    .filter(name -> name.endsWith(".class"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .filter(INTERNAL.asMatchPredicate().negate())
                    .toList();
        }
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    private static List<String> declarationsOf(Class<?> type) {
        List<String> all = new ArrayList<>();
        // Only some JDKs print these two modifiers.
        String header = type.toGenericString().replaceFirst("(non-)?sealed ", "");
        all.add((type.isSealed() ? "sealed " : "") + header + " extends " + type.getGenericSuperclass());
        Stream.of(type.getGenericInterfaces()).forEach(each -> all.add(type + " implements " + each));
        Stream.of(type.getConstructors()).map(Constructor::toGenericString).forEach(all::add);
        Stream.of(type.getMethods())
                .filter(method -> isOurs(method.getDeclaringClass()))
                .map(Method::toGenericString)
                .forEach(all::add);
        Stream.of(type.getFields())
                .filter(field -> isOurs(field.getDeclaringClass()))
                .map(Field::toGenericString)
                .forEach(all::add);
        // A new case would break a switch without a default, and a new component would break a record pattern.
        if (type.isSealed()) {
            Stream<String> cases = Stream.of(type.getPermittedSubclasses()).map(Class::getName);
            all.add(type + " permits " + cases.sorted().toList());
        }
        if (type.isEnum()) {
            all.add(type + " has " + List.of(type.getEnumConstants()));
        }
        if (type.isRecord()) {
            all.add(type + " has " + List.of(type.getRecordComponents()));
        }
        return all;
    }

    /** The members inherited from the JDK or a library depend on their versions. */
    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("dev.gramme.");
    }
}
