package dev.gramme.quarkus.deployment;

import io.quarkus.builder.item.SimpleBuildItem;
import java.util.Set;
import java.util.TreeSet;

/** The names of the clients that the application injects, directly or through a bucket. */
public final class InjectedClientsBuildItem extends SimpleBuildItem {
    private final Set<String> names;

    InjectedClientsBuildItem(Set<String> names) {
        this.names = Set.copyOf(names);
    }

    Set<String> names() {
        return new TreeSet<>(names);
    }
}
