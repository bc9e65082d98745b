package dev.gramme.it.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** A cluster of processes, to which nodes can be added. */
public final class TestCluster implements AutoCloseable {
    /** The nodes that clients know, in the order in which they were added. */
    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();

    /** All processes that were ever started. */
    private final List<TestNode> started = new CopyOnWriteArrayList<>();

    private final Path directory;
    private final List<String> flags;
    private final Place.Chooser places;
    private Program.Build build;

    /**
     * Starts the nodes n1, n2, … with their data below {@code directory}, and waits until all are ready. Each partition
     * costs a file and several exchanges, so many tests ask for fewer than the default.
     */
    public static TestCluster start(Path directory, int size, String... flags) {
        return start(directory, id -> Place.onLoopback(), size, flags);
    }

    public static TestCluster start(Path directory, Place.Chooser places, int size, String... flags) {
        return start(Program.own(), directory, places, size, flags);
    }

    /** Starts a cluster of the given build. */
    public static TestCluster start(
            Program.Build build, Path directory, Place.Chooser places, int size, String... flags) {
        TestCluster cluster = new TestCluster(build, directory, places, flags);
        try {
            cluster.createMembers(size);
            cluster.awaitReady();
        } catch (Throwable e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private TestCluster(Program.Build build, Path directory, Place.Chooser places, String... flags) {
        this.build = build;
        this.directory = directory;
        this.places = places;
        this.flags = List.of(flags);
    }

    private void createMembers(int size) {
        List<String> ids = new ArrayList<>();
        List<Place> chosen = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            ids.add("n" + i);
            chosen.add(places.placeOf("n" + i));
        }
        StringBuilder members = new StringBuilder();
        for (int i = 0; i < size; i++) {
            members.append(i == 0 ? "" : ",")
                    .append(ids.get(i))
                    .append('=')
                    .append(chosen.get(i).bridge());
        }
        for (int i = 0; i < size; i++) {
            nodes.add(startNode(ids.get(i), chosen.get(i), "--members", members.toString()));
        }
    }

    /** Starts a node that knows the others only from {@code --seeds}. It is live but not yet a member. */
    public TestNode add(String id, String... more) {
        List<String> own = new ArrayList<>(List.of("--seeds", seeds()));
        Collections.addAll(own, more);
        TestNode node = startNode(id, places.placeOf(id), own.toArray(String[]::new));
        node.awaitAnswer("/q/health/live", 200);
        nodes.add(node);
        return node;
    }

    private TestNode startNode(String id, Place place, String... own) {
        List<String> all = new ArrayList<>(List.of(own));
        all.addAll(flags);
        TestNode node = new TestNode(build, id, place, directory.resolve(id), directory.resolve(id + ".log"), all);
        started.add(node);
        return node.start();
    }

    /** Sets the build of the nodes that are added from now on. */
    public void startNewNodesAs(Program.Build newer) {
        build = newer;
    }

    /** Stops clients from using a node. Its process keeps running. */
    public void forget(TestNode node) {
        nodes.remove(node);
    }

    /** Lets clients use a node again. */
    public void remember(TestNode node) {
        nodes.add(node);
    }

    /** Returns the bridge addresses of the running nodes, as a value for {@code --seeds}. */
    public String seeds() {
        return nodes.stream().filter(TestNode::runs).map(TestNode::bridge).collect(Collectors.joining(","));
    }

    public void awaitReady() {
        nodes.forEach(TestNode::awaitReady);
    }

    /** Returns the node with this number among those that clients know, from 1. */
    public TestNode node(int number) {
        return nodes.get(number - 1);
    }

    public TestNode node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    /** Returns all nodes that were ever started. */
    public List<TestNode> everStarted() {
        return started;
    }

    /** Returns a live list of the nodes that clients know. */
    public List<TestNode> nodes() {
        return nodes;
    }

    /** Returns the nodes' addresses, as a value for {@code --url}. */
    public String urls() {
        return nodes.stream().map(TestNode::url).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        started.forEach(TestNode::close);
    }
}
