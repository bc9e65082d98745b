package dev.gramme.runtime.beans;

import dev.gramme.api.cluster.Diagnosis;
import io.smallrye.mutiny.Uni;

/** Diagnoses the cluster for this node itself, as {@code gramme doctor} does for an operator. */
public interface Doctor {
    /** The findings name buckets, but no keys. */
    Uni<Diagnosis> examine();
}
