package dev.gramme.runtime.graal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The methods that a profile of requests has shown, as {@code src/build/hot-methods.sh} records them: each line has a
 * class and its methods, named as in the executable's symbols. An outdated list costs only speed.
 */
final class HotMethods {
    enum Heat {
        HOT,
        /** Of a class with hot methods. It may be too short for the profile, or newer. */
        WARM,
        COLD
    }

    /** The class, the hash of a lambda, the method unless it is a constructor, and the hash of the signature. */
    private static final Pattern SYMBOL = Pattern.compile("([^_]+?)(?:\\$\\$L\\p{XDigit}+)?(?:_(.+))?_\\p{Alnum}{22}");

    private final Map<String, Set<String>> byClass = new HashMap<>();

    HotMethods(String lines) {
        lines.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            List<String> names = List.of(line.split(" "));
            byClass.put(names.getFirst(), Set.copyOf(names.subList(1, names.size())));
        });
    }

    static HotMethods recorded() {
        try (InputStream list = Objects.requireNonNull(HotMethods.class.getResourceAsStream("hot-methods.txt"))) {
            return new HotMethods(new String(list.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Heat heatOf(String symbol) {
        Matcher parts = SYMBOL.matcher(symbol);
        Set<String> methods = parts.matches() ? byClass.get(parts.group(1)) : null;
        if (methods == null) {
            return Heat.COLD;
        }
        return methods.contains(Objects.requireNonNullElse(parts.group(2), "new")) ? Heat.HOT : Heat.WARM;
    }
}
