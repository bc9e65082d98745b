package dev.gramme.it.measurements.compare;

import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Cassandra with QUORUM reads and writes. Its commit log is in batch mode, because by default it acknowledges a write
 * up to ten seconds before the fsync.
 */
final class CassandraStore implements Store {
    /** Cassandra reaches into these packages of the JDK. */
    private static final String OPENED = """
            java.base/java.io java.base/java.lang java.base/java.lang.module java.base/java.lang.ref
            java.base/java.lang.reflect java.base/java.net java.base/java.nio java.base/java.util
            java.base/java.util.concurrent java.base/java.util.concurrent.atomic java.base/jdk.internal.loader
            java.base/jdk.internal.math java.base/jdk.internal.misc java.base/jdk.internal.module
            java.base/jdk.internal.ref java.base/jdk.internal.reflect java.base/jdk.internal.vm java.base/sun.nio.ch
            java.management/com.sun.jmx.remote.security java.management.rmi/com.sun.jmx.remote.internal.rmi
            java.rmi/sun.rmi.registry java.rmi/sun.rmi.server java.sql/java.sql
            jdk.management/com.sun.management.internal""";

    private static final String SETTINGS = """
            partitioner: org.apache.cassandra.dht.Murmur3Partitioner
            endpoint_snitch: SimpleSnitch
            seed_provider:
              - class_name: org.apache.cassandra.locator.SimpleSeedProvider
                parameters:
                  - seeds: 127.0.0.1,127.0.0.2,127.0.0.3
            commitlog_sync: batch
            num_tokens: 1
            initial_token: %d
            listen_address: %s
            rpc_address: %<s
            storage_port: %d
            native_transport_port: %d
            """;

    /** Without this file, Cassandra would log at the debug level. */
    private static final String LOGGING = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d %level %msg%n</pattern></encoder>
              </appender>
              <root level="WARN"><appender-ref ref="out"/></root>
            </configuration>
            """;

    private final int storagePort = FreePorts.next();
    private final int clientPort = FreePorts.next();
    private final Path javaHome;
    private final String classPath;

    /** @param libraries a file with Cassandra's class path */
    CassandraStore(Path javaHome, Path libraries) throws IOException {
        this.javaHome = javaHome;
        this.classPath = Files.readString(libraries).strip();
    }

    @Override
    public String title() {
        return "Cassandra " + classPath.replaceFirst(".*cassandra-all-([^/]+)\\.jar.*", "$1");
    }

    @Override
    public boolean runsOnJvm() {
        return true;
    }

    @Override
    public List<String> command(int node, Path directory) throws IOException {
        long token = (node - 1) * (Long.MAX_VALUE / NODES * 2);
        Path settings = Files.writeString(
                directory.resolve("cassandra.yaml"), SETTINGS.formatted(token, host(node), storagePort, clientPort));
        List<String> command = new ArrayList<>(List.of(
                javaHome.resolve("bin/java").toString(),
                // Cassandra's own scripts also fix the size of the heap.
                MAX_HEAP,
                MAX_HEAP.replace("-Xmx", "-Xms"),
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=300",
                "-Djdk.attach.allowAttachSelf=true",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "-Dlogback.configurationFile=" + Files.writeString(directory.resolve("logback.xml"), LOGGING),
                "-Dcassandra.config=" + settings.toUri(),
                "-Dcassandra.storagedir=" + directory,
                // These waits are for large clusters, and would only add to the start-up time.
                "-Dcassandra.skip_wait_for_gossip_to_settle=0",
                "-Dcassandra.ring_delay_ms=2000"));
        for (String name : OPENED.split("\\s")) {
            command.add("--add-opens=" + name + "=ALL-UNNAMED");
        }
        command.addAll(List.of("-cp", classPath, "org.apache.cassandra.service.CassandraDaemon"));
        return command;
    }

    private static String host(int node) {
        return "127.0.0." + (node + 1);
    }

    @Override
    public void createSchema() throws IOException {
        try (CqlClient client = connect(0)) {
            client.query("CREATE KEYSPACE IF NOT EXISTS bench"
                    + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
            client.query("CREATE TABLE IF NOT EXISTS bench.kv (k text PRIMARY KEY, v blob)");
        }
    }

    @Override
    public CqlClient connect(int node) throws IOException {
        return new CqlClient(new Wire(host(node), clientPort));
    }
}
