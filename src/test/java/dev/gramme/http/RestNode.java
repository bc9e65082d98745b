package dev.gramme.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.deletion.BackgroundDelete;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.runtime.InProcessNode;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.TransactionCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.test.Mock;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.util.Files;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;

/**
 * The node behind the Quarkus tests. A real node, which is a cluster of its own, has the data, the buckets and the
 * access keys. Health and membership are {@linkplain ScriptedNode scripted}.
 */
@Mock
@Singleton
public class RestNode extends ScriptedNode {
    private static final Executable NOTHING = () -> {};

    private final Vertx vertx;
    /** By the name of a bean's method, what answers its calls in place of the real node. */
    private final Map<String, Function<Object[], Optional<?>>> overrides = new ConcurrentHashMap<>();

    private volatile InProcessNode real;
    private volatile ObservedCoordinator requests;
    private Path directory;
    private List<Object> settingsAfterSetUp = List.of();

    RestNode(Vertx vertx) {
        this.vertx = vertx;
    }

    void onStart(@Observes StartupEvent event) {
        reset();
    }

    /** Forgets all data and all faults. */
    public void reset() {
        reset(1, NOTHING);
    }

    /** With more than one replica, requests for values need quorums of 1. */
    public void resetWithReplicas(int replicas) {
        reset(replicas, NOTHING);
    }

    /** @param setUp configures a new node, but writes no values. It is skipped while its result is still in place */
    public void reset(Executable setUp) {
        reset(1, setUp);
    }

    /** A new node costs more than most tests do, so the last one is only emptied if its settings still fit. */
    private void reset(int replicas, Executable setUp) {
        overrides.clear();
        resetStates();
        boolean isReusable =
                real != null && settings(replicas, setUp).equals(settingsAfterSetUp) && !hasBackgroundWork();
        if (isReusable) {
            real.persist(partitions()
                    .filter(real.storage().store()::holds)
                    .<Mutation>map(Mutation.DropPartition::new)
                    .toList());
        } else {
            stop();
            directory = Files.newTemporaryFolder().toPath();
            start(replicas);
        }
        requests = new ObservedCoordinator(real.coordinator());
        if (!isReusable) {
            settingsAfterSetUp = List.of();
            Assertions.assertDoesNotThrow(setUp);
            settingsAfterSetUp = settings(replicas, setUp);
        }
    }

    private List<Object> settings(int replicas, Executable setUp) {
        return List.of(
                replicas,
                setUp.getClass(),
                new TreeMap<>(real.buckets().all()),
                real.accessKeys().table(),
                real.backups().promisedFences());
    }

    private boolean hasBackgroundWork() {
        return real.storage().outboxStore().count() > 0
                || storedKeys().anyMatch(key -> key.bucket().equals(BackgroundDelete.JOBS_BUCKET));
    }

    private static Stream<Integer> partitions() {
        return IntStream.range(0, PARTITIONS).boxed();
    }

    private Stream<Key> storedKeys() {
        return partitions()
                .flatMap(
                        partition -> real.storage().store().scan(partition, null, Integer.MAX_VALUE).entries().stream())
                .map(ReplicaStore.Entry::key);
    }

    private void start(int replicas) {
        real = new InProcessNode(
                InProcessNode.alone(
                        directory,
                        Map.of(
                                "replicas",
                                Integer.toString(replicas),
                                "partitions",
                                Integer.toString(PARTITIONS),
                                "durability",
                                "interval")),
                "127.0.0.1:1",
                vertx,
                new SimpleMeterRegistry());
        real.awaitReady();
    }

    void onStop(@Observes ShutdownEvent event) {
        stop();
    }

    private void stop() {
        InProcessNode stopping = real;
        real = null;
        if (stopping != null) {
            stopping.close();
            Files.delete(directory.toFile());
        }
    }

    public InProcessNode real() {
        return real;
    }

    public ObservedCoordinator requests() {
        return requests;
    }

    public VersionSet stored(Key key) {
        return real.storage().store().readUncached(key.token().partition(PARTITIONS), key);
    }

    /** Counts deleted keys too. */
    public int keys() {
        return (int) storedKeys().count();
    }

    /** Lets every partition have promised one purge, and carried out an earlier one. */
    public void setFences(PurgeFence promised, PurgeFence purged) {
        boolean isNew = !promised.equals(real.storage().store().promisedFence(0));
        real.persist(partitions()
                .<Mutation>flatMap(partition -> Stream.of(
                        new Mutation.PromiseFence(partition, promised),
                        new Mutation.Purge(partition, purged, List.of())))
                .toList());
        if (isNew) {
            // The data planes read the promises only when they start.
            real.close();
            start(real.buckets().replicas());
            requests = new ObservedCoordinator(real.coordinator());
        }
    }

    public void set(BucketProperties properties) {
        real.buckets().set(properties, Set.copyOf(BucketProperty.ALL)).await().indefinitely();
    }

    /** Adds a key as the operator of the machine does. */
    public void install(AccessKey key) {
        change(new AccessKeyChange.Install(key, false));
    }

    public void change(AccessKeyChange change) {
        assertThat(real.accessKeys().change(change).await().indefinitely().refusal())
                .isEmpty();
    }

    /** Sets the result of comparing the access keys with the other members. */
    public void membersSay(KeyComparison result) {
        overrides.put("compare", arguments -> Optional.of(Uni.createFrom().item(result)));
    }

    /** The node learns of this change when it compares the access keys. */
    public void membersKnow(AccessKeyChange missed) {
        overrides.put(
                "compare",
                arguments -> Optional.of(real.accessKeys()
                        .change(missed)
                        .chain(() -> real.accessKeys().compare(true))));
    }

    public void restoresEndAs(RestoreOutcome outcome) {
        overrides.put("restore", arguments -> Optional.of(Uni.createFrom().item(outcome)));
    }

    /** The real node owns all partitions. This lets it refuse backups of one, as if it did not. */
    public void disown(int partition) {
        overrides.put(
                "read",
                arguments -> arguments[0] instanceof BackupRequest asked && asked.partition() == partition
                        ? Optional.of(Uni.createFrom().item(BackupReply.refused(ReplicaStatus.NOT_OWNER)))
                        : Optional.empty());
    }

    @Produces
    @Singleton
    RequestCoordinator coordinator() {
        return current(RequestCoordinator.class, () -> requests);
    }

    @Produces
    @Singleton
    Buckets buckets() {
        return current(Buckets.class, () -> real.buckets());
    }

    @Produces
    @Singleton
    AccessKeys accessKeys() {
        return current(AccessKeys.class, () -> real.accessKeys());
    }

    @Produces
    @Singleton
    VectorClocks contexts() {
        return current(VectorClocks.class, () -> real.contexts());
    }

    @Produces
    @Singleton
    Backups backups() {
        return current(Backups.class, () -> real.backups());
    }

    @Produces
    @Singleton
    BulkDeletes bulkDeletes() {
        return current(BulkDeletes.class, () -> real.bulkDeletes());
    }

    @Produces
    @Singleton
    Changes changes() {
        return current(Changes.class, () -> real.changes());
    }

    @Produces
    @Singleton
    TransactionCoordinator transactions() {
        return current(TransactionCoordinator.class, () -> real.transactions());
    }

    /** Returns a bean that forwards to the node of the current test. */
    private <T> T current(Class<T> type, Supplier<T> part) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Optional<?> overridden = Optional.ofNullable(overrides.get(method.getName()))
                            .flatMap(override -> override.apply(arguments));
                    try {
                        return overridden.isPresent() ? overridden.get() : method.invoke(part.get(), arguments);
                    } catch (InvocationTargetException failure) {
                        throw failure.getCause();
                    }
                }));
    }
}
