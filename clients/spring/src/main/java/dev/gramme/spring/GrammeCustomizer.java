package dev.gramme.spring;

import dev.gramme.client.Gramme;

/** A bean that changes the client's settings after the properties have been applied, for example to supply tokens. */
@FunctionalInterface
public interface GrammeCustomizer {
    void customize(Gramme.Builder builder);
}
