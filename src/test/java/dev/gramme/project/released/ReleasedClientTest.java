package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Applications that use a released Java client must still compile and link with this one. */
class ReleasedClientTest {
    @ParameterizedTest
    @EnumSource(from = "V0_4")
    void the_client_still_has_every_public_declaration_of_a_release(Release release, @TempDir Path directory)
            throws IOException, ClassNotFoundException {
        Path jar = release.unpack("program", directory).resolve("app/gramme.jar");
        List<String> released = new ArrayList<>();
        List<String> today = new ArrayList<>();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, new OnlyLibraries())) {
            for (String name : clientClasses(jar)) {
                Class<?> type = loader.loadClass(name);
                assertThat(type.getClassLoader()).isSameAs(loader);
                if (isPublic(type)) {
                    released.addAll(declarations(type));
                    today.addAll(declarations(Class.forName(name)));
                }
            }
        }
        assertThat(released).anyMatch(declaration -> declaration.contains("Gramme.connect("));
        released.removeAll(today);
        // No caller depends on a class being final, or on a method being synchronized.
        released.removeIf(declaration ->
                today.contains(declaration.replace("final class", "class").replace("synchronized ", "")));
        assertThat(released).as("removed or changed").isEmpty();
    }

    private static List<String> clientClasses(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.startsWith("dev/gramme/client/") && name.endsWith(".class"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .toList();
        }
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    private static List<String> declarations(Class<?> type) {
        List<String> all = new ArrayList<>();
        all.add(type.toGenericString() + " extends " + type.getGenericSuperclass());
        Stream.of(type.getGenericInterfaces()).forEach(each -> all.add(type + " implements " + each));
        Stream.of(type.getConstructors()).map(Constructor::toGenericString).forEach(all::add);
        Stream.of(type.getMethods()).map(Method::toGenericString).forEach(all::add);
        Stream.of(type.getFields()).map(Field::toGenericString).forEach(all::add);
        // A new case would break a switch without a default, and a new component would break a record pattern.
        if (type.isSealed()) {
            all.add(type + " permits " + List.of(type.getPermittedSubclasses()));
        }
        if (type.isEnum()) {
            all.add(type + " has " + List.of(type.getEnumConstants()));
        }
        if (type.isRecord()) {
            all.add(type + " has " + List.of(type.getRecordComponents()));
        }
        return all;
    }

    /** Hides the classes of this build, so that the released ones are loaded. */
    private static final class OnlyLibraries extends ClassLoader {
        OnlyLibraries() {
            super(ReleasedClientTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("dev.gramme.")) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }
    }
}
