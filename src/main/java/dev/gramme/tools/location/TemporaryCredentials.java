package dev.gramme.tools.location;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.MaxAttemptsExceededException;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.ServiceException;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.github.davidmoten.aws.lw.client.xml.XmlParseException;
import dev.gramme.api.Json;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.rest.RestPaths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the credentials of a role from AWS's Security Token Service (STS), or from the machine's own services.
 *
 * <p>The providers of the SDK's {@code auth} module would replace only the 60 lines for containers, instances and
 * processes, and need over 3 MB of libraries. Roles, also those in profiles, would need its STS client as well.
 */
final class TemporaryCredentials {
    private static final int TIMEOUT_MILLIS = 10_000;
    /** Outside EC2 nothing answers, so the wait is short. */
    private static final int INSTANCE_TIMEOUT_MILLIS = 1_000;

    private static final String FORM = "application/x-www-form-urlencoded";

    private final AwsSettings settings;

    TemporaryCredentials(AwsSettings settings) {
        this.settings = settings;
    }

    /** Reads the token each time, because Kubernetes replaces the file. */
    AwsCredentials.Found ofWebIdentity(String role, String tokenFile) throws IOException {
        String action = "AssumeRoleWithWebIdentity";
        String form = form(action, role) + "&WebIdentityToken="
                + RestPaths.encode(Files.readString(Path.of(tokenFile)).strip());
        return ofXml(
                action,
                send(
                        settings.transport().forAttempt(1),
                        "POST",
                        tokenService(),
                        Map.of("Content-Type", FORM),
                        form,
                        TIMEOUT_MILLIS));
    }

    AwsCredentials.Found ofRole(String role, @Nullable String externalId, Credentials caller) throws IOException {
        String action = "AssumeRole";
        String form = form(action, role) + (externalId == null ? "" : "&ExternalId=" + RestPaths.encode(externalId));
        try {
            return ofXml(
                    action,
                    Client.service("sts")
                            .region(settings.region())
                            .credentials(caller)
                            .httpClient(settings.transport().forAttempt(1))
                            .readTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                            .build()
                            .url(tokenService())
                            .method(HttpMethod.POST)
                            .header("Content-Type", FORM)
                            .requestBody(form)
                            .responseAsUtf8());
        } catch (ServiceException | MaxAttemptsExceededException e) {
            throw new IOException("can't assume the role " + role + ": " + e.getMessage(), e);
        }
    }

    private String tokenService() {
        return settings.endpoint("STS").orElse("https://" + settings.host("sts"));
    }

    private String form(String action, String role) {
        return "Version=2011-06-15&Action=" + action + "&RoleArn=" + RestPaths.encode(role) + "&RoleSessionName="
                + RestPaths.encode(settings.variable("AWS_ROLE_SESSION_NAME").orElse("gramme"));
    }

    private AwsCredentials.Found ofXml(String action, String answer) throws IOException {
        try {
            XmlElement found = XmlElement.parse(answer).child(action + "Result", "Credentials");
            return found(found::content, "SessionToken");
        } catch (XmlParseException | NoSuchElementException e) {
            throw new IOException(tokenService() + " has sent no credentials. Check AWS_ENDPOINT_URL_STS", e);
        }
    }

    /** Returns null unless this is a container of ECS or EKS, or an instance of EC2, that has a role. */
    AwsCredentials.@Nullable Found ofContainerOrInstance() throws IOException {
        Optional<String> container = settings.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
                .map(path -> "http://169.254.170.2" + path)
                .or(() -> settings.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI"));
        if (container.isPresent()) {
            return ofContainer(container.get());
        }
        return settings.variable("AWS_EC2_METADATA_DISABLED").orElse("").equalsIgnoreCase("true") ? null : ofInstance();
    }

    private AwsCredentials.Found ofContainer(String url) throws IOException {
        Optional<String> file = settings.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
        String token = file.isPresent()
                ? Files.readString(Path.of(file.get())).strip()
                : settings.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN").orElse("");
        return ofJson(get(url, token.isEmpty() ? Map.of() : Map.of("Authorization", token)));
    }

    private AwsCredentials.@Nullable Found ofInstance() {
        String base = settings.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT")
                .orElse("http://169.254.169.254")
                .replaceFirst("/$", "");
        try {
            String token = send(
                    HttpClient.defaultClient(),
                    "PUT",
                    base + "/latest/api/token",
                    Map.of("X-aws-ec2-metadata-token-ttl-seconds", "60"),
                    "",
                    INSTANCE_TIMEOUT_MILLIS);
            Map<String, String> headers = Map.of("X-aws-ec2-metadata-token", token);
            String roles = base + "/latest/meta-data/iam/security-credentials/";
            return ofJson(get(roles + get(roles, headers).strip(), headers));
        } catch (IOException noInstanceWithRole) {
            return null;
        }
    }

    /** Runs a profile's {@code credential_process}. Its output is secret, so no error shows it. */
    static AwsCredentials.Found ofProcess(String command) throws IOException {
        Process process = new ProcessBuilder("sh", "-c", command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        process.getOutputStream().close();
        JsonNode json = StoredItems.parse(Bytes.of(process.getInputStream().readAllBytes()));
        String id = json.path("AccessKeyId").asText("");
        String secret = json.path("SecretAccessKey").asText("");
        String token = json.path("SessionToken").asText("");
        if (process.onExit().join().exitValue() != 0 || id.isEmpty() || secret.isEmpty()) {
            throw new IOException("the profile's credential_process has given no credentials. Run it to see why");
        }
        return new AwsCredentials.Found(
                token.isEmpty() ? Credentials.of(id, secret) : Credentials.of(id, secret, token),
                json.hasNonNull("Expiration") ? expiry(json.path("Expiration").asText()) : Instant.MAX);
    }

    private static AwsCredentials.Found ofJson(String answer) throws IOException {
        JsonNode json = Json.tree(answer.getBytes(StandardCharsets.UTF_8));
        return found(name -> json.path(name).asText(), "Token");
    }

    private static AwsCredentials.Found found(UnaryOperator<String> field, String tokenField) throws IOException {
        return new AwsCredentials.Found(
                Credentials.of(field.apply("AccessKeyId"), field.apply("SecretAccessKey"), field.apply(tokenField)),
                expiry(field.apply("Expiration")));
    }

    private static Instant expiry(String text) throws IOException {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw new IOException("the temporary credentials for AWS have no valid expiry", e);
        }
    }

    private static String get(String url, Map<String, String> headers) throws IOException {
        return send(HttpClient.defaultClient(), "GET", url, headers, null, TIMEOUT_MILLIS);
    }

    /** Sends a request without a signature. The machine's own services are never reached through a proxy. */
    private static String send(
            HttpClient client,
            String method,
            String url,
            Map<String, String> headers,
            @Nullable String body,
            int timeoutMillis)
            throws IOException {
        byte[] bytes = body == null ? null : body.getBytes(StandardCharsets.UTF_8);
        try (ResponseInputStream answer =
                client.request(URI.create(url).toURL(), method, headers, bytes, timeoutMillis, timeoutMillis)) {
            String text = new String(answer.readAllBytes(), StandardCharsets.UTF_8);
            if (answer.statusCode() != 200) {
                throw new IOException(
                        url + " gives no credentials: " + S3Bucket.describeError(answer.statusCode(), text));
            }
            return text;
        } catch (UncheckedIOException | IllegalArgumentException e) {
            throw new IOException("can't get credentials from " + url + ": " + e.getMessage(), e);
        }
    }
}
