package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** @param records the number of records on the restored page */
@RegisterForReflection
@Schema
public record RestoredPage(int records) {}
