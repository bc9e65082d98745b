package dev.gramme.it.measurements.compare;

import dev.gramme.it.harness.Shell;
import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A primary and two replicas, which fsync their logs at each write. The primary serves all requests. */
final class ValkeyStore implements Store {
    private final List<Integer> ports = FreePorts.next(NODES);

    @Override
    public String title() throws IOException, InterruptedException {
        return "Valkey " + Shell.run("valkey-server", "--version").replaceFirst("(?s).*?v=(\\S+).*", "$1");
    }

    @Override
    public boolean runsOnJvm() {
        return false;
    }

    @Override
    public List<String> command(int node, Path directory) {
        List<String> command = new ArrayList<>(List.of("valkey-server", "--dir", directory.toString()));
        command.addAll(List.of("--bind", "127.0.0.1", "--port", ports.get(node).toString()));
        command.addAll(List.of("--appendonly", "yes", "--appendfsync", "always", "--save", ""));
        // By default, the primary waits five seconds for more replicas before it serves the first.
        command.addAll(List.of("--repl-diskless-sync-delay", "0"));
        if (node > 0) {
            command.addAll(List.of("--replicaof", "127.0.0.1", ports.getFirst().toString()));
        }
        return command;
    }

    @Override
    public Client connect(int node) throws IOException {
        return new Resp(new Wire("127.0.0.1", ports.getFirst()));
    }

    /** Valkey's protocol, in which a command is an array of strings. */
    private record Resp(Wire wire) implements Client {
        /** Waits up to five seconds until the primary and one replica have fsynced this connection's writes. */
        private static final String WAIT = "*4\r\n" + string("WAITAOF") + string("1") + string("1") + string("5000");

        private static String string(String text) {
            return "$" + text.length() + "\r\n" + text + "\r\n";
        }

        @Override
        public void put(String key, byte[] value) throws IOException {
            wire.write("*3\r\n" + string("SET") + string(key) + "$" + value.length + "\r\n");
            wire.out.write(value);
            wire.write("\r\n" + WAIT);
            wire.out.flush();
            reply("+OK");
            reply("*2");
            int primaries = Integer.parseInt(reply(":"));
            int replicas = Integer.parseInt(reply(":"));
            if (primaries < 1 || replicas < 1) {
                throw new IOException("fewer than two nodes have fsynced the write");
            }
        }

        @Override
        public byte[] get(String key) throws IOException {
            wire.write("*2\r\n" + string("GET") + string(key));
            wire.out.flush();
            int length = Integer.parseInt(reply("$"));
            if (length < 0) {
                throw new IOException(key + " is missing");
            }
            byte[] value = wire.read(length);
            wire.readLine();
            return value;
        }

        /** Returns the rest of a line that must begin with {@code prefix}. */
        private String reply(String prefix) throws IOException {
            String line = wire.readLine();
            if (!line.startsWith(prefix)) {
                throw new IOException(line);
            }
            return line.substring(prefix.length());
        }

        @Override
        public void close() throws IOException {
            wire.close();
        }
    }
}
