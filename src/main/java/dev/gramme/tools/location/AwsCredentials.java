package dev.gramme.tools.location;

import com.github.davidmoten.aws.lw.client.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the credentials for the requests to S3 and DynamoDB. Like AWS's own tools, it tries keys in the
 * environment, a web identity token, the profile, and finally the role of the container or EC2 instance.
 * {@link TemporaryCredentials} are renewed before they expire, and any others once AWS refuses them. Thread-safe.
 */
final class AwsCredentials {
    private static final Duration RENEWAL = Duration.ofMinutes(4);
    private static final int MAX_CHAINED_ROLES = 4;

    /** @param expires {@link Instant#MAX} for permanent credentials */
    record Found(Credentials credentials, Instant expires) {}

    private final AwsSettings settings;
    private final TemporaryCredentials temporary;
    private @Nullable Found found;
    private boolean isOfProfile;
    private boolean isRefused;
    private volatile boolean hasBeenAccepted;

    AwsCredentials(AwsSettings settings) {
        this.settings = settings;
        this.temporary = new TemporaryCredentials(settings);
    }

    synchronized Credentials get() throws IOException {
        if (found == null || isRefused || Instant.now().plus(RENEWAL).isAfter(found.expires())) {
            isRefused = false;
            try {
                settings.reload();
                found = find();
            } catch (IOException e) {
                // Each request tries again for as long as the old credentials last.
                if (found == null || Instant.now().isAfter(found.expires())) {
                    throw e;
                }
            }
        }
        return Objects.requireNonNull(found).credentials();
    }

    void markAccepted() {
        hasBeenAccepted = true;
    }

    /**
     * Makes the next request look for credentials again, and returns whether it is worth sending. It is not if they
     * come from the environment, which can't change, or if they may have been wrong from the start.
     */
    synchronized boolean markRefused(boolean haveExpired) {
        isRefused = true;
        return ofEnvironment() == null && (haveExpired || hasBeenAccepted);
    }

    private @Nullable Found ofEnvironment() {
        return keysIn(name -> settings.variable(name.toUpperCase(Locale.ROOT)));
    }

    private Found find() throws IOException {
        if (ofEnvironment() instanceof Found keys) {
            return keys;
        }
        Optional<String> token = settings.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
        Optional<String> role = settings.variable("AWS_ROLE_ARN");
        if (token.isPresent() && role.isPresent()) {
            return temporary.ofWebIdentity(role.get(), token.get());
        }
        if (ofProfile(settings.profile(), 0) instanceof Found ofProfile) {
            isOfProfile = true;
            return ofProfile;
        }
        // While a script rewrites the file, the profile may be empty. The machine's role would be another identity.
        if (!isOfProfile && temporary.ofContainerOrInstance() instanceof Found ofMachine) {
            return ofMachine;
        }
        throw new IOException("found no credentials for AWS. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
                + " AWS_PROFILE, or AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN");
    }

    private static @Nullable Found keysIn(Function<String, Optional<String>> source) {
        Optional<String> id = source.apply("aws_access_key_id");
        Optional<String> secret = source.apply("aws_secret_access_key");
        if (id.isEmpty() || secret.isEmpty()) {
            return null;
        }
        Credentials keys = source.apply("aws_session_token")
                .map(token -> Credentials.of(id.get(), secret.get(), token))
                .orElseGet(() -> Credentials.of(id.get(), secret.get()));
        return new Found(keys, Instant.MAX);
    }

    private @Nullable Found ofProfile(String profile, int depth) throws IOException {
        Function<String, Optional<String>> property = name -> settings.property(profile, name);
        Optional<String> role = property.apply("role_arn");
        Optional<String> token = property.apply("web_identity_token_file");
        Optional<String> source = property.apply("source_profile");
        Found keys = keysIn(property);
        if (keys != null && (role.isEmpty() || depth > 0)) {
            return keys;
        }
        if (role.isPresent() && token.isPresent()) {
            return temporary.ofWebIdentity(role.get(), token.get());
        }
        if (role.isPresent()
                && source.isPresent()
                && depth < MAX_CHAINED_ROLES
                && ofProfile(source.get(), depth + 1) instanceof Found caller) {
            return temporary.ofRole(role.get(), property.apply("external_id").orElse(null), caller.credentials());
        }
        Optional<String> process = property.apply("credential_process");
        if (role.isEmpty() && process.isPresent()) {
            return TemporaryCredentials.ofProcess(process.get());
        }
        if (Stream.of("role_arn", "sso_session", "sso_start_url").map(property).anyMatch(Optional::isPresent)) {
            throw new IOException("the AWS profile '" + profile + "' gets its credentials in a way that gramme does not"
                    + " support. Set AWS_PROFILE to a second profile with the line: credential_process = aws configure"
                    + " export-credentials --profile " + profile);
        }
        return null;
    }
}
