package dev.gramme.api.access;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;

/** The result of {@code gramme tls show}. */
@RegisterForReflection
public record Certificates(List<Certificate> certificates) {

    /** @param hosts the names and addresses that the certificate is for; empty for a CA */
    public record Certificate(
            String file, String subject, List<String> hosts, String signedBy, String begins, String ends) {}
}
