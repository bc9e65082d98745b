package dev.gramme.http;

import jakarta.ws.rs.Path;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the routes of the REST API from the annotations of its resources. */
public final class ServedRoutes {
    private static final Set<String> METHODS = Set.of("GET", "PUT", "POST", "PATCH", "DELETE");

    private ServedRoutes() {}

    record Route(String verb, String path, Method method) {}

    /** In the order of their paths, in which a fixed segment comes before a parameter. */
    static List<Route> all() throws ClassNotFoundException, IOException {
        List<Route> routes = new ArrayList<>();
        for (String name : resources()) {
            Class<?> resource = Class.forName(name);
            for (Method method : resource.getDeclaredMethods()) {
                METHODS.stream()
                        .filter(verb -> isFor(verb, method))
                        .forEach(verb -> routes.add(new Route(verb, pathOf(resource, method), method)));
            }
        }
        routes.sort(Comparator.comparing(Route::path));
        return routes;
    }

    /** The methods that the resources serve, by path. */
    public static TreeMap<String, Set<String>> byPath() throws ClassNotFoundException, IOException {
        TreeMap<String, Set<String>> served = new TreeMap<>();
        all().forEach(route ->
                served.computeIfAbsent(route.path(), path -> new TreeSet<>()).add(route.verb()));
        return served;
    }

    /** The names of all resource classes. */
    private static List<String> resources() throws IOException {
        java.nio.file.Path sources = java.nio.file.Path.of("src/main/java");
        try (Stream<java.nio.file.Path> files = Files.walk(sources.resolve("dev/gramme/http"))) {
            return files.map(file -> sources.relativize(file).toString())
                    .filter(file -> file.endsWith("Resource.java"))
                    .map(file -> file.replace(".java", "").replace(File.separatorChar, '.'))
                    .toList();
        }
    }

    private static boolean isFor(String verb, Method method) {
        return Arrays.stream(method.getAnnotations())
                .anyMatch(annotation ->
                        annotation.annotationType().getSimpleName().equals(verb));
    }

    private static String pathOf(Class<?> resource, Method method) {
        String root = resource.getAnnotation(Path.class).value();
        Path path = method.getAnnotation(Path.class);
        return path == null ? root : root + '/' + path.value();
    }
}
