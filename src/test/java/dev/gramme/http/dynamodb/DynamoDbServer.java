package dev.gramme.http.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.AuditLog;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.access.AccessFilter;
import dev.gramme.http.access.ClientCertificates;
import dev.gramme.http.access.IdentityProvider;
import dev.gramme.http.listing.IndexBuilds;
import dev.gramme.http.rest.kv.RestRoutes;
import dev.gramme.it.harness.DynamoDb;
import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.model.access.SecretText;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.runtime.InProcessNode;
import dev.gramme.runtime.ServingNode;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.settings.NodeConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import jakarta.enterprise.inject.Instance;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Serves DynamoDB's API on a loopback port, with the production endpoint over a real node and without Quarkus. The node
 * is a cluster of its own and runs for one test class. All tables are deleted after each test.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final DynamoDbServer dynamo = new DynamoDbServer();
 *
 * dynamo.create(table("shop", "id:S"));
 * dynamo.send("GetItem", "{TableName:'shop', Key:{id:{S:'ann'}}}").is("{}");
 * }</pre>
 *
 * <p>Expected answers come from AWS's documentation; they were not recorded from DynamoDB.
 *
 * <p>No timer runs the upkeep of tables. A test calls {@link #runUpkeep} instead.
 */
public final class DynamoDbServer implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<String, String> settings = new HashMap<>(Map.of("dynamodb", "true"));
    private final Deque<Executable> toClose = new ArrayDeque<>();
    private final AuditLog auditLog = new AuditLog();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private BodyMemory memory = new BodyMemory(64 << 20);
    private boolean asksForKeys;
    private Vertx vertx;
    private InProcessNode node;
    private Tables tables;
    private RawClient client;
    private DynamoDbClient sdk;

    /** The members that changes of tables do not hear from, as if the cluster had them and they were down. */
    volatile List<NodeId> silentMembers = List.of();
    /** Whether comparisons with the other members fail, as if the node were cut off. */
    volatile boolean isInMinority;
    /** A change of the access keys that the node learns of from the next comparison. */
    final AtomicReference<AccessKeyChange> missedChange = new AtomicReference<>();

    /** An outdated catalogue by which the next table name is resolved, as if the news came just afterwards. */
    final AtomicReference<Catalogue> staleCatalogue = new AtomicReference<>();

    private final class KeysWithSilentMembers implements AccessKeys {
        @Override
        public AccessKeyTable table() {
            return node.accessKeys().table();
        }

        @Override
        public Uni<ClusterCommandOutcome> change(AccessKeyChange change) {
            return node.accessKeys().change(change);
        }

        @Override
        public Uni<KeyComparison> compare(boolean toAll) {
            AccessKeyChange missed = missedChange.getAndSet(null);
            if (missed != null) {
                return node.accessKeys().change(missed).chain(() -> compare(toAll));
            }
            return node.accessKeys()
                    .compare(toAll)
                    .map(real -> new KeyComparison(real.isMajority() && !isInMinority, silentMembers));
        }
    }

    /** Sets a flag of {@code gramme server}, named without its dashes. */
    DynamoDbServer with(String flag, String value) {
        settings.put(flag, value);
        return this;
    }

    /** Sets the memory of all requests. The default is that of a heap of 512 MiB. */
    DynamoDbServer withMemory(long bytes) {
        memory = new BodyMemory(bytes);
        return this;
    }

    /**
     * Secures the cluster. The server's own clients then sign with the key {@code owner}, which has all permissions.
     */
    DynamoDbServer withAccessKeys() {
        asksForKeys = true;
        return this;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        Logger audit = Logger.getLogger("gramme.audit");
        Level before = audit.getLevel();
        audit.setLevel(Level.WARNING); // Otherwise each change of a table prints a line.
        toClose.push(() -> audit.setLevel(before));
        Path directory = Files.createTempDirectory("gramme-dynamodb");
        toClose.push(() -> delete(directory));
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
        toClose.push(() -> await(vertx.close()));
        Router router = Router.router(vertx);
        String address = "127.0.0.1:"
                + await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"))
                        .actualPort();

        NodeConfig config = InProcessNode.alone(directory.resolve("data"), settings);

        node = new InProcessNode(config, address, vertx, meters);
        toClose.push(node::close);
        node.awaitReady();
        endpoint(config, node, new KeysWithSilentMembers()).addRoute(router);
        RestRoutes.add(
                router,
                node,
                new RestLimits(config, node.ring()),
                new RequestRunner(meters, auditLog, memory, node.outcomes()));

        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        toClose.push(http::close);
        client = new RawClient(http, "http://" + address, "any", "any");
        if (asksForKeys) {
            changeKeys(new AccessKeyChange.Install(
                    AccessKey.ofDisk(Grant.everything("first"), SecretText.hash("first"), 0), false));
            client = addKey("owner", Grant.ALL, Permission.READ, Permission.WRITE, Permission.ADMIN);
        }
    }

    /** Serves the API from a node that the caller runs. */
    public static void addRoute(Router router, NodeConfig config, ServingNode node) {
        new DynamoDbServer().endpoint(config, node, node.accessKeys()).addRoute(router);
    }

    /** Connects the beans as CDI does in a server. */
    private Endpoint endpoint(NodeConfig config, ServingNode node, AccessKeys keysOfTables) {
        IdempotencyKeys idempotencyKeys = new IdempotencyKeys();
        ItemStore items = new ItemStore(node.coordinator(), node.ring());
        IndexBuilds builds = new IndexBuilds(node.coordinator(), node.buckets());
        tables = new Tables(withStaleCatalogue(node.buckets()), keysOfTables, auditLog);
        DeclaredFeatures declared = new DeclaredFeatures(tables, config);
        ItemOperations single = new ItemOperations(tables, items);
        PageOperations pages = new PageOperations(tables, items, builds);
        TransactOperations transactions = new TransactOperations(tables, items, node.transactions(), idempotencyKeys);
        return new Endpoint(
                config,
                node.accessKeys(),
                new AccessFilter(
                        node.accessKeys(),
                        new IdentityProvider(config),
                        new ClientCertificates(new NodeCertificates(config)),
                        auditLog,
                        node.outcomes()),
                auditLog,
                new RequestRunner(meters, auditLog, memory, node.outcomes()),
                new RestLimits(config, node.ring()),
                idempotencyKeys,
                tables,
                instance(List.of(
                        new TableOperations(
                                tables,
                                node.changes(),
                                new TableSizes(node.coordinator(), node.buckets()),
                                builds,
                                declared,
                                config),
                        declared,
                        new UnsupportedFeatures(tables),
                        new TableSettings(tables),
                        new StreamOperations(tables, node.changes()),
                        single,
                        new BatchOperations(tables, items, node.outcomes()),
                        transactions,
                        pages,
                        new StatementOperations(tables, single, pages, transactions),
                        new StatementBatches(tables, single, node.outcomes()))));
    }

    private Buckets withStaleCatalogue(Buckets real) {
        return (Buckets) Proxy.newProxyInstance(
                DynamoDbServer.class.getClassLoader(),
                new Class<?>[] {Buckets.class},
                (proxy, method, arguments) -> method.getName().equals("catalogue")
                                && staleCatalogue.getAndSet(null) instanceof Catalogue stale
                        ? stale
                        : method.invoke(real, arguments));
    }

    /** Supports only the methods of {@link Iterable}. */
    @SuppressWarnings("unchecked")
    private static <T> Instance<T> instance(Iterable<T> beans) {
        return (Instance<T>) Proxy.newProxyInstance(
                DynamoDbServer.class.getClassLoader(),
                new Class<?>[] {Instance.class},
                (proxy, method, arguments) -> method.invoke(beans, arguments));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        silentMembers = List.of();
        isInMinority = false;
        tables.all().keySet().forEach(name -> await(tables.delete(name, evenIfProtected -> {})));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Assertions.assertAll(toClose);
    }

    /** See {@link RawClient#send}. */
    Answer send(String operation, String json, Object... arguments) {
        return client.send(operation, json, arguments);
    }

    Answer create(TableSpec table) {
        return send("CreateTable", table.json()).isOk();
    }

    /** Stores items, each written as for {@link #send}. */
    void put(String table, String... items) {
        for (String item : items) {
            send("PutItem", "{TableName:'%s', Item:%s}", table, item).is("{}");
        }
    }

    /** Reads an item consistently. */
    Answer get(String table, String key) {
        return send("GetItem", "{TableName:'%s', Key:%s, ConsistentRead:true}", table, key);
    }

    RawClient client() {
        return client;
    }

    /** A client of AWS's SDK for Java. */
    DynamoDbClient sdk() {
        if (sdk == null) {
            sdk = DynamoDb.builder(client.url(), client.keyName(), client.secret())
                    .build();
            toClose.push(sdk::close);
        }
        return sdk;
    }

    /**
     * Adds an access key that signs, and returns a client that uses it. Keys stay until the end of the test class.
     *
     * @param scope as the flag {@code --bucket} of {@code gramme key add} takes it
     */
    RawClient addKey(String name, String scope, Permission... rights) {
        return addKey(new Grant(name, new TreeSet<>(List.of(rights)), List.of(scope), Grant.NEVER, 0, 0, "", true));
    }

    RawClient addKey(Grant grant) {
        String secret = UUID.randomUUID().toString();
        changeKeys(new AccessKeyChange.Add(grant, SecretText.hash(grant.name()), secret));
        return client.as(grant.name(), secret);
    }

    void changeKeys(AccessKeyChange change) {
        assertThat(await(node.accessKeys().change(change)).refusal()).isEmpty();
        await(node.accessKeys().compare(true));
    }

    /** Deletes the items that have expired, and starts or finishes the background deletes of deleted tables. */
    void runUpkeep() {
        await(node.runTableUpkeep());
    }

    StoredTable stored(String table) {
        return tables.requireByName(table);
    }

    MeterRegistry meters() {
        return meters;
    }

    InProcessNode node() {
        return node;
    }

    AuditLog auditLog() {
        return auditLog;
    }

    /** Repeats an assertion until background work has made it true. */
    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(TIMEOUT)
                .untilAsserted(assertion);
    }

    static <T> T await(Uni<T> result) {
        return result.await().atMost(TIMEOUT);
    }

    private static <T> T await(Future<T> result) {
        return await(Uni.createFrom().completionStage(result.toCompletionStage()));
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
