package dev.gramme.http;

import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.beans.ClusterReports;
import io.quarkus.test.Mock;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The members around a {@link ScriptedNode}, none of which sends a report. */
@Mock
@ApplicationScoped
public class SilentMembers implements ClusterReports {
    @Override
    public <T extends Record> void provideFor(Topic<T> topic, Function<String, T> own) {}

    @Override
    public <T extends Record> Uni<SortedMap<NodeId, Optional<T>>> ask(
            Topic<T> topic, String argument, Predicate<NodeId> isAsked) {
        return Uni.createFrom().item(new TreeMap<>());
    }
}
