package dev.gramme.cli.server;

import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.runtime.settings.Setting;
import dev.gramme.runtime.settings.SettingType;
import dev.gramme.runtime.settings.Settings;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file with one {@code name=value} on each line. It has settings of the node, named as {@code node-id} or
 * {@code gramme.node-id}, and perhaps properties of Quarkus, such as {@code quarkus.log.level}. The launcher reads
 * {@code memory} from it too.
 *
 * @param properties with their names as they are written
 * @param hidden a warning for each line that another one replaces or swallows
 */
record SettingsFile(Path path, SortedMap<String, String> properties, SortedSet<String> hidden) {
    private static final List<String> LIBRARIES =
            List.of("quarkus.", "smallrye.", "mp.", "vertx.", "java.", "io.", "org.", "com.");
    private static final Pattern COMMENT = Pattern.compile("\\h#");

    /** Finds the name on a line that continues another. A comment can't be continued. */
    private static final Pattern CONTINUED =
            Pattern.compile("(?m)^\\h*+[^#!\\v].*(?<!\\\\)\\\\(?=\\R\\h*([\\w.-]+)\\h*(?:=|$))");

    /** Whether the name belongs to a library. A profile may stand before it: {@code %prod.quarkus.log.level}. */
    private static boolean isOfLibrary(String name) {
        String plain = name.startsWith("%") ? name.substring(name.indexOf('.') + 1) : name;
        return LIBRARIES.stream().anyMatch(plain::startsWith);
    }

    /** @throws IllegalArgumentException if the file can't be read */
    static SettingsFile read(Path path) {
        SortedMap<String, String> properties = new TreeMap<>();
        SortedSet<String> hidden = new TreeSet<>();
        Properties read = new Properties() {
            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                String name = key.toString().replaceAll("\\h", "");
                String earlier = properties.put(name, value.toString());
                if (earlier != null && !earlier.strip().equals(value.toString().strip())) {
                    hidden.add(path + " has several lines for " + name + ", and only the last has an effect");
                }
                return earlier;
            }
        };
        try {
            String text = text(Files.readAllBytes(path));
            read.load(new StringReader(text));
            CONTINUED
                    .matcher(text)
                    .results()
                    .map(line -> line.group(1))
                    .filter(name -> Settings.named(name).isPresent())
                    .forEach(name -> hidden.add("the line " + name + " in " + path + " has no effect, because the"
                            + " line before it ends with a backslash, which joins the two"));
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("The file " + path + " has an unknown encoding. Save it as UTF-8", e);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("The file " + path + " can't be read: " + e, e);
        }
        return new SettingsFile(path, properties, hidden);
    }

    /** Windows writes UTF-16 or UTF-8 with a byte-order mark, and files that were joined have several marks. */
    private static String text(byte[] content) throws CharacterCodingException {
        boolean isUtf16 = content.length > 0 && Byte.toUnsignedInt(content[0]) >= 0xFE;
        Charset charset = isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        return charset.newDecoder().decode(ByteBuffer.wrap(content)).toString().replace("\uFEFF", "");
    }

    static SettingsFile none() {
        return new SettingsFile(Path.of(""), new TreeMap<>(), new TreeSet<>());
    }

    /** @throws IllegalArgumentException if a line would be ignored or misread */
    void check() {
        properties.forEach((name, value) ->
                Settings.named(name).ifPresentOrElse(this::checkUnambiguous, () -> checkOfLibrary(name, value)));
    }

    /** Describes the lines that have no effect. They are no error, because earlier versions have started with them. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>(hidden);
        properties.forEach((name, value) -> {
            if (value.isBlank() && Settings.named(name).orElse(null) instanceof Setting<?> setting) {
                warnings.add("the line " + name + " in " + path + " has no value, so it has no effect. Write " + name
                        + "=" + (setting.type().equals(SettingType.SWITCH) ? "true" : "VALUE") + ", or remove it");
            }
        });
        return warnings;
    }

    private void checkUnambiguous(Setting<?> setting) {
        String plain = properties.get(setting.name());
        String prefixed = properties.get(setting.property());
        if (plain != null && prefixed != null && !plain.strip().equals(prefixed.strip())) {
            throw new IllegalArgumentException("The file " + path + " has both " + setting.name() + "=" + plain
                    + " and " + setting.property() + "=" + prefixed + ", which are the same setting. Remove one");
        }
    }

    private void checkOfLibrary(String name, String value) {
        if (!isOfLibrary(name)) {
            throw new IllegalArgumentException("The file " + path + " has a setting '" + name
                    + "' that does not exist. 'gramme help server' lists all settings; leave out the dashes"
                    + " before the name");
        }
        // The value is not shown, because it may be a secret. The pattern of a log may contain anything.
        if (COMMENT.matcher(value).find() && !name.endsWith("format") && !name.endsWith("pattern")) {
            throw new IllegalArgumentException("The file " + path + " has a comment behind the value of " + name
                    + ". Put it on a line of its own. If it is part of the value, use an environment variable");
        }
    }

    SortedMap<String, String> ofLibraries() {
        SortedMap<String, String> others = new TreeMap<>(properties);
        others.keySet().removeIf(name -> !isOfLibrary(name));
        return others;
    }

    Optional<Given> find(Setting<?> setting) {
        return Given.of(properties.getOrDefault(setting.name(), properties.get(setting.property())), path.toString());
    }
}
