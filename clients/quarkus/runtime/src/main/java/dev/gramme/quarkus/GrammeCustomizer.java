package dev.gramme.quarkus;

import dev.gramme.client.Gramme;

/** A bean that changes a client after its properties have been applied, for example to give it a supplier of tokens. */
@FunctionalInterface
public interface GrammeCustomizer {
    /** @param client its name, or {@link GrammeClientName#DEFAULT} */
    void customize(String client, Gramme.Builder builder);
}
