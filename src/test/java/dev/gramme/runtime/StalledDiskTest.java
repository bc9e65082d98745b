package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlPlane;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.DataLoop;
import dev.gramme.runtime.loops.DataLoops;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.runtime.persistence.PersistedBuckets;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.AtomicFile;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Work that waits for a slow disk must not hold up the rest of the node, nor fill its memory. */
class StalledDiskTest {
    @TempDir
    Path directory;

    private ServerSettings settings() {
        Map<String, String> given = Map.of(
                "node-id",
                "n1",
                "bridge",
                "127.0.0.1:7801",
                "data",
                directory.resolve("n1").toString());
        return ServerSettings.of(
                new NodeConfig(setting -> NodeConfig.Given.of(given.get(setting.name()), "test")), "127.0.0.1:8081");
    }

    private static NodeEnvironment environment(ServerSettings settings, NodeStorage storage) {
        NodeMetrics metrics = new NodeMetrics(new SimpleMeterRegistry());
        PersistedBuckets buckets = new PersistedBuckets(storage);
        buckets.load();
        ClusterView view = Views.of(Ring.empty(settings.partitions(), 1), new TreeMap<>());
        return new NodeEnvironment(settings, storage, buckets, metrics, view, null, (why, cause) -> {});
    }

    @Test
    void saving_bucket_properties_does_not_hold_up_the_control_loop() {
        ServerSettings settings = settings();
        try (NodeStorage storage = NodeStorage.open(settings.storage());
                NodeEnvironment environment = environment(settings, storage)) {
            ControlPlane plane = new ControlPlane(
                    settings.controlSettings(), new TreeMap<>(), StoredAccessKeys.NONE, SavedDiskEpochs.NONE, null);
            environment.connect(new DataLoops(List.of(), 1), new ControlLoop(plane, environment), null, null, null);
            BucketProperties bucket = BucketProperties.defaults("b", 3).at(1);
            synchronized (AtomicFile.class) { // As if another write waited for the disk.
                CompletableFuture.runAsync(() -> environment.publishBuckets(
                                new ControlEffect.PublishBuckets(1, Catalogue.EMPTY.with(bucket), List.of(bucket))))
                        .orTimeout(5, TimeUnit.SECONDS)
                        .join();
            }
        }
    }

    static List<Named<Message>> messagesWithValues() {
        Version large = new Version(new Dot(1, 1), 1, Content.value(Bytes.of(new byte[1 << 20]), ""));
        VersionSet state = VersionSet.EMPTY.put(CausalContext.EMPTY, large);
        Key key = Key.of("b", "k");
        PutCommand restore = new PutCommand(
                key, CausalContext.EMPTY, 0, new Action.Restore(state, PurgeFence.NONE, false), RequestOptions.DEFAULT);
        return List.of(
                Named.of("put", new Message.ReplicaPut(1, key, state, null, PurgeFence.NONE)),
                Named.of("restore", new Message.CoordinatePut(1, restore, PurgeFence.NONE, 0)),
                Named.of("accept", new VoteRequest.Accept(1, key, 1, state)),
                Named.of("vote", new Vote(1, ReplicaStatus.OK, true, Ballot.NONE, false, state)),
                Named.of(
                        "strong read",
                        new Message.CoordinatePutReply(1, StrongKeyMachine.found(state, new NodeId("n2"), 2))));
    }

    /** A loop that is not started stands for one that waits for its disk. */
    @ParameterizedTest
    @MethodSource("messagesWithValues")
    void values_that_wait_for_a_loop_take_a_small_part_of_the_heap(Message message) {
        ServerSettings settings = settings();
        try (NodeStorage storage = NodeStorage.open(settings.storage());
                NodeEnvironment environment = environment(settings, storage)) {
            DataLoop loop = new DataLoop(0, null, storage, environment);
            for (int i = 0; i < 2_000; i++) {
                loop.offer(new DataEvent.Received(new NodeId("n2"), message));
            }
            assertThat((loop.queued() - 2L) << 20).isLessThan(storage.maxQueuedBytes());
        }
    }
}
