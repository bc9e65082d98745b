package dev.gramme.cli.server;

import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.runtime.settings.Setting;
import dev.gramme.runtime.settings.Settings;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A file with one {@code name=value} on each line. It has settings of the node, named as {@code node-id} or
 * {@code gramme.node-id}, and perhaps properties of Quarkus, such as {@code quarkus.log.level}.
 *
 * @param properties with their full names
 */
record SettingsFile(Path path, SortedMap<String, String> properties) {
    private static final List<String> LIBRARIES =
            List.of("quarkus.", "smallrye.", "mp.", "vertx.", "java.", "io.", "org.", "com.");

    /** Whether the name belongs to a library. A profile may stand before it: {@code %prod.quarkus.log.level}. */
    private static boolean isOfLibrary(String name) {
        String plain = name.startsWith("%") ? name.substring(name.indexOf('.') + 1) : name;
        return LIBRARIES.stream().anyMatch(plain::startsWith);
    }

    /** @throws IllegalArgumentException if the file can't be read or has an unknown setting */
    static SettingsFile read(Path path) {
        Properties read = new Properties();
        try (Reader reader = Files.newBufferedReader(path, StandardCharsets.UTF_8)) {
            read.load(reader);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("The file " + path + " can't be read: " + e, e);
        }
        SortedMap<String, String> properties = new TreeMap<>();
        for (String name : read.stringPropertyNames()) {
            String plain = name.strip().replace("\uFEFF", "");
            Optional<Setting<?>> setting = Settings.named(plain);
            if (setting.isEmpty() && !isOfLibrary(plain)) {
                throw new IllegalArgumentException("The file " + path + " has a setting '" + name
                        + "' that does not exist. 'gramme help server' lists all settings; leave out the dashes"
                        + " before the name");
            }
            properties.put(setting.map(Setting::property).orElse(plain), read.getProperty(name));
        }
        return new SettingsFile(path, properties);
    }

    static SettingsFile none() {
        return new SettingsFile(Path.of(""), new TreeMap<>());
    }

    Optional<Given> find(Setting<?> setting) {
        return Given.of(properties.get(setting.property()), path.toString());
    }
}
