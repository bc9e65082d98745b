package dev.gramme.tools.location;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Reads the region, the endpoints and the other settings as AWS's command line does: from environment variables
 * first, and then from the profile in {@code ~/.aws/credentials} and {@code ~/.aws/config}.
 */
final class AwsSettings {
    static final String ENDPOINT = "https?://([\\w.-]+|\\[[0-9a-fA-F:]+])(:[0-9]{1,5})?(/[\\w./-]*)?";

    private final Map<String, String> environment;
    private volatile ProfileFile profiles;
    private @Nullable AwsTransport transport;

    AwsSettings(Map<String, String> environment) throws IOException {
        this.environment = environment;
        this.profiles = readProfiles();
        if (variable("AWS_PROFILE").isPresent() && profiles.profile(profile()).isEmpty()) {
            throw new IOException(
                    "AWS_PROFILE is '" + profile() + "', but AWS's config and credentials files have no such profile");
        }
    }

    /** Reads the files again, into which a script may have put new credentials. */
    void reload() throws IOException {
        profiles = readProfiles();
    }

    private ProfileFile readProfiles() throws IOException {
        ProfileFile.Aggregator files = ProfileFile.aggregator();
        read("AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS)
                .ifPresent(files::addFile);
        read("AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION).ifPresent(files::addFile);
        return files.build();
    }

    /** Returns settings whose credentials are valid in a region. Those of another partition are not. */
    AwsSettings reaching(String region) throws IOException {
        if (AwsHosts.Partition.of(region) == AwsHosts.Partition.of(region())) {
            return this;
        }
        Map<String, String> moved = new HashMap<>(environment);
        moved.put("AWS_REGION", region);
        return new AwsSettings(moved);
    }

    private Optional<ProfileFile> read(String variable, String name, ProfileFile.Type type) throws IOException {
        Optional<Path> file = variable(variable)
                .or(() -> variable("HOME").map(home -> home + "/.aws/" + name))
                .map(Path::of)
                .filter(Files::exists);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        String text = new String(Files.readAllBytes(file.get()), StandardCharsets.UTF_8).replace("\uFEFF", "");
        try {
            return Optional.of(ProfileFile.builder().content(text).type(type).build());
        } catch (IllegalArgumentException e) {
            throw new IOException(file.get() + " is not a valid file of AWS profiles: " + e.getMessage(), e);
        }
    }

    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    /** Returns the transport with these settings, which all requests share. */
    synchronized AwsTransport transport() throws IOException {
        if (transport == null) {
            transport = new AwsTransport(this);
        }
        return transport;
    }

    String profile() {
        return variable("AWS_PROFILE").orElse("default");
    }

    Optional<String> property(String profile, String name) {
        return profiles.profile(profile).flatMap(found -> found.property(name));
    }

    String region() {
        return variable("AWS_REGION")
                .or(() -> variable("AWS_DEFAULT_REGION"))
                .or(() -> property(profile(), "region"))
                .orElse("us-east-1");
    }

    /** Returns the URL that is configured in place of Amazon's for a service, such as {@code S3}. */
    Optional<String> endpoint(String service) {
        return variable("AWS_ENDPOINT_URL_" + service)
                .or(() -> variable("AWS_ENDPOINT_URL"))
                .or(() -> property(profile(), "endpoint_url"));
    }

    /** Returns Amazon's host of a service, such as {@code s3}. */
    String host(String service) {
        return hosts(region()).of(service);
    }

    AwsHosts hosts(String region) {
        return new AwsHosts(region, isOn("use_fips_endpoint"), isOn("use_dualstack_endpoint"));
    }

    private boolean isOn(String name) {
        return variable("AWS_" + name.toUpperCase(Locale.ROOT))
                .or(() -> property(profile(), name))
                .filter("true"::equalsIgnoreCase)
                .isPresent();
    }

    /** Ends a URL with a slash, and removes a default port, which the signed Host header leaves out too. */
    static String root(String endpoint) {
        return (endpoint.replaceFirst("/+$", "") + "/")
                .replaceFirst(endpoint.startsWith("https") ? ":443/" : ":80/", "/");
    }
}
