package dev.gramme.it.measurements.compare;

import dev.gramme.it.harness.Shell;
import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three members of etcd, which always fsyncs a write on a majority. Reads are linearizable, as by default. */
final class EtcdStore implements Store {
    private final List<Integer> clientPorts = FreePorts.next(NODES);
    private final List<Integer> peerPorts = FreePorts.next(NODES);

    @Override
    public String title() throws IOException, InterruptedException {
        return "etcd " + Shell.run("etcd", "--version").replaceFirst("(?s).*?etcd Version: (\\S+).*", "$1");
    }

    @Override
    public boolean runsOnJvm() {
        return false;
    }

    @Override
    public List<String> command(int node, Path directory) {
        String members = IntStream.range(0, NODES)
                .mapToObj(each -> "n" + each + "=" + url(peerPorts.get(each)))
                .collect(Collectors.joining(","));
        return List.of(
                "etcd",
                "--name=n" + node,
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + url(clientPorts.get(node)),
                "--advertise-client-urls=" + url(clientPorts.get(node)),
                "--listen-peer-urls=" + url(peerPorts.get(node)),
                "--initial-advertise-peer-urls=" + url(peerPorts.get(node)),
                "--initial-cluster=" + members,
                // By default, etcd keeps every old value, and refuses writes once they fill 2 GiB.
                "--auto-compaction-retention=1m",
                "--quota-backend-bytes=" + (8L << 30),
                "--log-level=error");
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public Client connect(int node) throws IOException {
        return new EtcdClient(new Wire("127.0.0.1", clientPorts.get(node)));
    }
}
