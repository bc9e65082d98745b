package dev.gramme.runtime.settings;

import dev.gramme.tls.CertificateFiles;
import dev.gramme.transport.HostAndPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The node that systemd runs on this machine, which the installed program's commands ask if they are given no URL.
 *
 * @param authorities the file of its CA; null if it runs without TLS
 * @param key the file of its first access key; null if it runs without TLS
 */
public record InstalledNode(
        String url, @Nullable Path authorities, @Nullable Path key) {
    private static final Pattern ASSIGNMENT = Pattern.compile("\\s*(\\w+)\\s*=\\s*([\"']?)(.*?)\\2\\s*");
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::");

    /** Empty for any other copy of the program, such as a checkout, whose user may mean a node of their own. */
    public static Optional<InstalledNode> of(Path programDirectory) {
        return programDirectory.equals(Path.of("/opt/gramme")) ? in(Path.of("/etc/gramme")) : Optional.empty();
    }

    /** Empty if this user may not read the node's files, or the node itself could not start with them. */
    static Optional<InstalledNode> in(Path directory) {
        try {
            String address = address(variables(directory.resolve("gramme.env"))).toString();
            Path tls = directory.resolve("tls");
            if (Files.notExists(tls)) {
                return Optional.of(new InstalledNode("http://" + address, null, null));
            }
            Path key = tls.resolve("first.key");
            return Files.isReadable(key)
                    ? Optional.of(
                            new InstalledNode("https://" + address, tls.resolve(CertificateFiles.AUTHORITIES), key))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }

    private static Map<String, String> variables(Path file) throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
            Matcher assignment = ASSIGNMENT.matcher(line);
            if (assignment.matches() && !assignment.group(3).isBlank()) {
                variables.put(assignment.group(1), assignment.group(3));
            }
        }
        return variables;
    }

    /** Prefers a name that the node's certificate is likely to have. Those of {@code gramme tls} all have localhost. */
    private static HostAndPort address(Map<String, String> variables) {
        String http = variables.get(Settings.HTTP.variable());
        HostAndPort listens = http == null ? Settings.HTTP.defaultValue() : HostAndPort.parse(http);
        if (WILDCARDS.contains(listens.host())) {
            return new HostAndPort("localhost", listens.port());
        }
        if (listens.isLoopback()) {
            return listens;
        }
        if (variables.get(Settings.ADVERTISE_HTTP.variable()) instanceof String advertised) {
            return HostAndPort.parse(advertised);
        }
        return variables.get(Settings.ADVERTISE.variable()) instanceof String bridge
                ? new HostAndPort(HostAndPort.parse(bridge).host(), listens.port())
                : listens;
    }
}
