package dev.gramme.it.monitoring;

import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node recognises a failing resolver by the C library's words, so this test needs a real process. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class NameResolutionIT {
    @Test
    void a_starting_node_notices_that_its_resolver_fails(@TempDir Path directory) throws Exception {
        Prerequisites.requirePrograms("unshare");
        Prerequisites.require(
                new ProcessBuilder("unshare", "--mount", "true").start().waitFor() == 0,
                "needs root, to give a node its own resolv.conf");
        Path resolver = Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.2\n");
        List<String> prefix = List.of(
                "unshare",
                "--mount",
                "sh",
                "-c",
                "mount --bind \"$0\" /etc/resolv.conf && exec \"$@\"",
                resolver.toString());
        Place plain = Place.onLoopback();
        Place place = new Place(prefix, plain.http(), plain.bridge(), plain.url());
        List<String> flags = List.of(
                "--members",
                "n1=n1.test:7800/a,n2=n2.test:7800/b",
                "--advertise=n1.test:7800",
                "--replicas=2",
                "--partitions=8");

        try (TestNode node = new TestNode("n1", place, directory.resolve("n1"), directory.resolve("n1.log"), flags)) {
            node.start().awaitLog("the name n2.test does not resolve, because the DNS resolver fails");
        }
    }
}
