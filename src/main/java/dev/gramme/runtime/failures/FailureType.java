package dev.gramme.runtime.failures;

import io.quarkus.runtime.annotations.RegisterForReflection;

/**
 * A way in which operations fail. It carries its own words, so the doctor can show types that only a newer member
 * knows. The words are constants, which bounds the number of types and lets anybody read them.
 *
 * @param isRefusal whether the request or its sender is at fault, and not the cluster
 */
@RegisterForReflection
public record FailureType(String title, String remedy, boolean isRefusal) {}
