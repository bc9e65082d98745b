package dev.gramme.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Turns the spec of a pod into a process of this build. Only the paths of its volumes and the wildcard address differ
 * from the spec. A private mount namespace gives it the cluster's host names and its service account.
 */
final class PodLauncher {
    private static final String MOUNTS = """
            for file in hosts nsswitch.conf host.conf; do mount --bind "$1/$file" "/etc/$file"; done
            mount -t tmpfs tmpfs /var/run
            mkdir -p /var/run/secrets/kubernetes.io
            ln -s "$2" /var/run/secrets/kubernetes.io/serviceaccount
            shift 2
            exec "$@"
            """;

    private final Path directory;
    private final ApiServer api;

    /** The directory of each claim. */
    private final Map<String, Path> claims = new HashMap<>();

    PodLauncher(Path directory, ApiServer api) throws IOException {
        this.directory = directory;
        this.api = api;
        Files.writeString(directory.resolve("nsswitch.conf"), "hosts: files\n");
        Files.writeString(directory.resolve("host.conf"), "multi on\n");
    }

    static boolean isPermitted() throws InterruptedException {
        try {
            Shell.run("unshare", "--mount", "true");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** @param lines in the format of /etc/hosts */
    void publishNames(List<String> lines) throws IOException {
        Path hosts = directory.resolve("hosts");
        String text = "127.0.0.1 localhost\n" + String.join("\n", lines) + "\n";
        if (!Files.exists(hosts) || !Files.readString(hosts).equals(text)) {
            Files.writeString(hosts, text);
        }
    }

    /** The pod's next incarnation gets empty volumes. */
    void discardVolumes(JsonNode pod) {
        pod.at("/spec/volumes").findValuesAsText("claimName").forEach(claims::remove);
    }

    ProcessBuilder prepare(JsonNode pod, String address) throws IOException, InterruptedException {
        String name = pod.at("/metadata/name").asText();
        Path root = Files.createTempDirectory(directory, name + "-");
        JsonNode container = pod.at("/spec/containers/0");
        Map<String, Path> volumes = new HashMap<>();
        for (JsonNode volume : pod.at("/spec/volumes")) {
            volumes.put(volume.path("name").asText(), volume(pod, volume, root));
        }
        Map<String, Path> mounts = new HashMap<>();
        container
                .path("volumeMounts")
                .forEach(mount -> mounts.put(
                        mount.path("mountPath").asText(),
                        volumes.get(mount.path("name").asText())));
        Path account = mounts.getOrDefault("/var/run/secrets/kubernetes.io/serviceaccount", root);

        List<String> command = new ArrayList<>(
                List.of("unshare", "--mount", "sh", "-ec", MOUNTS, "sh", directory.toString(), account.toString()));
        command.addAll(Program.command());
        container.path("args").forEach(argument -> command.add(argument.asText()));
        ProcessBuilder process = new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(name + ".log").toFile()));
        Map<String, String> variables = process.environment();
        variables.keySet().retainAll(Set.of("PATH"));
        variables.put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
        variables.put("KUBERNETES_SERVICE_PORT", String.valueOf(api.port()));
        for (JsonNode variable : container.path("env")) {
            variables.put(
                    variable.path("name").asText(),
                    relocated(value(variable, pod, variables), mounts).replace("0.0.0.0", address));
        }
        return process;
    }

    private static String value(JsonNode variable, JsonNode pod, Map<String, String> earlier) {
        String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
        if (field.isEmpty()) {
            return Pattern.compile("\\$\\((\\w+)\\)")
                    .matcher(variable.path("value").asText())
                    .replaceAll(reference -> earlier.get(reference.group(1)));
        }
        return field.startsWith("metadata.labels")
                ? pod.at("/metadata/labels").path(field.split("'")[1]).asText()
                : pod.at("/" + field.replace('.', '/')).asText();
    }

    private static String relocated(String value, Map<String, Path> mounts) {
        return mounts.entrySet().stream()
                .filter(mount -> value.startsWith(mount.getKey()))
                .map(mount -> value.replace(mount.getKey(), mount.getValue().toString()))
                .findFirst()
                .orElse(value);
    }

    private Path volume(JsonNode pod, JsonNode volume, Path root) throws IOException, InterruptedException {
        Path files = Files.createDirectory(root.resolve(volume.path("name").asText()));
        if (volume.has("persistentVolumeClaim")) {
            return claims.computeIfAbsent(
                    volume.at("/persistentVolumeClaim/claimName").asText(), claim -> files);
        }
        for (JsonNode source : volume.at("/projected/sources")) {
            if (source.has("serviceAccountToken")) {
                writeServiceAccount(pod.at("/spec/serviceAccountName").asText(), files);
            }
            for (JsonNode item : source.at("/secret/items")) {
                String content = api.secret(source.at("/secret/name").asText())
                        .get(item.path("key").asText());
                Path file = Files.writeString(files.resolve(item.path("path").asText()), content);
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
            }
        }
        return files;
    }

    private void writeServiceAccount(String account, Path files) throws IOException, InterruptedException {
        JsonNode issued = api.must("POST", ApiServer.CORE + "/serviceaccounts/" + account + "/token", "{}");
        Files.writeString(files.resolve("token"), issued.at("/status/token").asText());
        Files.writeString(files.resolve("namespace"), ApiServer.NAMESPACE);
        Files.copy(api.certificate(), files.resolve("ca.crt"));
    }
}
