package dev.gramme.it.measurements.compare;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A store with three nodes and three copies, which acknowledges a write once two nodes have fsynced it. */
interface Store {
    int NODES = 3;

    /** The same for every store that has a limit. */
    String MAX_HEAP = "-Xmx1g";

    /** Returns the name and version, for the head of a column. */
    String title() throws IOException, InterruptedException;

    /** A JVM needs minutes to reach its full speed. */
    boolean runsOnJvm();

    /** Returns the command of a node, counted from 0, and writes the files that it needs into its directory. */
    List<String> command(int node, Path directory) throws IOException;

    /** Creates the bucket or table. It is repeated until it succeeds. */
    default void createSchema() throws IOException {}

    Client connect(int node) throws IOException;

    /** One connection, with one request in flight. It never retries, and is unusable after an exception. */
    interface Client extends Closeable {
        void put(String key, byte[] value) throws IOException;

        /** @throws IOException also if the key is missing */
        byte[] get(String key) throws IOException;
    }
}
