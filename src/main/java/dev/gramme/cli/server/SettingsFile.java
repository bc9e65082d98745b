package dev.gramme.cli.server;

import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.runtime.settings.Setting;
import dev.gramme.runtime.settings.Settings;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A file with one {@code name=value} on each line. It has settings of the node, named as {@code node-id} or
 * {@code gramme.node-id}, and perhaps properties of Quarkus, such as {@code quarkus.log.level}. The launcher reads
 * {@code memory} from it too.
 *
 * @param properties with their names as they are written
 */
record SettingsFile(Path path, SortedMap<String, String> properties) {
    private static final List<String> LIBRARIES =
            List.of("quarkus.", "smallrye.", "mp.", "vertx.", "java.", "io.", "org.", "com.");
    private static final Pattern COMMENT = Pattern.compile("\\h#");

    /** Whether the name belongs to a library. A profile may stand before it: {@code %prod.quarkus.log.level}. */
    private static boolean isOfLibrary(String name) {
        String plain = name.startsWith("%") ? name.substring(name.indexOf('.') + 1) : name;
        return LIBRARIES.stream().anyMatch(plain::startsWith);
    }

    /** @throws IllegalArgumentException if the file can't be read */
    static SettingsFile read(Path path) {
        Properties read = new Properties();
        try {
            read.load(new StringReader(text(Files.readAllBytes(path))));
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("The file " + path + " has an unknown encoding. Save it as UTF-8", e);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("The file " + path + " can't be read: " + e, e);
        }
        SortedMap<String, String> properties = new TreeMap<>();
        read.stringPropertyNames().forEach(name -> properties.put(name.replaceAll("\\h", ""), read.getProperty(name)));
        return new SettingsFile(path, properties);
    }

    /** Windows writes UTF-16 or UTF-8 with a byte-order mark, and files that were joined have several marks. */
    private static String text(byte[] content) throws CharacterCodingException {
        boolean isUtf16 = content.length > 0 && Byte.toUnsignedInt(content[0]) >= 0xFE;
        Charset charset = isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        return charset.newDecoder().decode(ByteBuffer.wrap(content)).toString().replace("\uFEFF", "");
    }

    static SettingsFile none() {
        return new SettingsFile(Path.of(""), new TreeMap<>());
    }

    /** @throws IllegalArgumentException if a line would be ignored or misread */
    void check() {
        properties.forEach((name, value) ->
                Settings.named(name).ifPresentOrElse(this::checkUnambiguous, () -> checkOfLibrary(name, value)));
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
