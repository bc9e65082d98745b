package dev.gramme.cli;

import dev.gramme.tls.CertificateFiles;
import dev.gramme.tools.rest.RestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin for the flags that configure a {@link RestClient}. */
public final class ConnectionFlags implements RestClient.Authentication {
    @Option(
            names = {"-u", "--url"},
            paramLabel = "URL",
            split = " *, *",
            splitSynopsisLabel = ",",
            descriptionKey = "GRAMME_URL",
            description = "Addresses of nodes, separated by commas. If one can't be reached, the next one is"
                    + " tried.%nDefault: $GRAMME_URL, or else http://127.0.0.1:8080")
    private List<String> givenUrls = List.of("http://127.0.0.1:8080");

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            descriptionKey = "GRAMME_CA",
            description = "File with the CA that signs the nodes' certificates, in PEM format, for https (default:"
                    + " $GRAMME_CA, or else the CAs that Java trusts).")
    private @Nullable Path authorities;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "File with the secret of your access key, if the cluster requires one.%nDefault: $GRAMME_KEY,"
                    + " which may also be the secret itself.")
    private @Nullable String key;

    @Option(
            names = "--cert",
            paramLabel = "DIR",
            descriptionKey = "GRAMME_CERT",
            description = "Directory with a client certificate to use instead of a secret: tls.crt, tls.key, and"
                    + " ca.crt, which replaces --ca. 'gramme tls client' creates such directories.%nDefault:"
                    + " $GRAMME_CERT")
    private @Nullable Path certificate;

    public RestClient newClient() {
        return new RestClient(() -> givenUrls, this);
    }

    @Override
    public String authorization(String basic) {
        if (key != null) {
            return "Bearer " + OwnSecret.ofFlag(key.strip());
        }
        String variable = EnvironmentDefaults.get(System.getenv(), "GRAMME_KEY");
        // --cert overrides GRAMME_KEY, because a node that gets both uses the secret.
        if (!basic.isEmpty() || variable == null || certificate != null) {
            return basic;
        }
        return "Bearer " + OwnSecret.ofVariable(variable);
    }

    @Override
    public @Nullable Path authorities() {
        Path besideCertificate = certificate == null ? null : certificate.resolve(CertificateFiles.AUTHORITIES);
        return authorities == null && besideCertificate != null && Files.exists(besideCertificate)
                ? besideCertificate
                : authorities;
    }

    @Override
    public @Nullable Path certificate() {
        return certificate;
    }
}
