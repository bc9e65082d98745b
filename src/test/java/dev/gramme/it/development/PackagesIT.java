package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Shell;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Packages this build, native or JVM, as a release does, and uses the archive and the Debian package elsewhere. */
@Tag("native-in-ci")
class PackagesIT {
    @TempDir
    private static Path directory;

    private static String debianPackage;
    private static Path unpacked;
    private static Path machine;

    @BeforeAll
    static void packageAndUnpack() throws Exception {
        Prerequisites.require(
                Stream.of("dpkg-deb", "readelf").allMatch(tool -> Files.exists(Path.of("/usr/bin", tool))),
                "needs dpkg and binutils");
        String kind = Program.isNative() ? "native" : "jvm";
        String program = Program.isNative() ? Program.command().getFirst() : "target/quarkus-app";
        Path notices = Files.writeString(directory.resolve("notices"), "the notices");
        Shell.run(
                "env",
                "GZIP_LEVEL=1",
                "TRAINING_SECONDS=1",
                ".ci/release/package.sh",
                kind,
                program,
                notices.toString(),
                directory.toString());

        unpacked = directory.resolve(
                Program.run(directory, "--version").out().strip().replace(' ', '-'));
        machine = directory.resolve("machine");
        String name = unpacked + "-" + kind + "-linux-"
                + Shell.run("dpkg", "--print-architecture").strip();
        debianPackage = name + ".deb";
        Shell.run("tar", "-xf", name + ".tar.gz", "-C", directory.toString());
        Shell.run("dpkg-deb", "--raw-extract", debianPackage, machine.toString());
    }

    @Test
    void the_archive_runs_three_nodes_without_a_jdk(@TempDir Path home) throws Exception {
        runThreeNodes(unpacked, home);
    }

    @Test
    void the_debian_package_runs_three_nodes_without_a_jdk(@TempDir Path home) throws Exception {
        runThreeNodes(machine.resolve("opt/gramme"), home);
    }

    @Test
    void the_debian_package_depends_on_the_glibc_that_its_binaries_need() throws Exception {
        String symbols =
                Shell.run("sh", "-c", "find \"$0\" -type f -exec objdump -p {} + || true", unpacked.toString());
        int needed = Pattern.compile("GLIBC_2\\.(\\d+)")
                .matcher(symbols)
                .results()
                .mapToInt(version -> Integer.parseInt(version.group(1)))
                .max()
                .orElseThrow();

        assertThat(Shell.run("dpkg-deb", "--field", debianPackage, "Depends")).contains("libc6 (>= 2." + needed + ")");
    }

    @Test
    void the_debian_package_installs_every_unit_and_creates_the_keys_of_its_node() throws Exception {
        Shell.run("env", "DPKG_ROOT=" + machine, machine + "/DEBIAN/postinst", "configure", "");

        assertThat(machine.resolve("etc/gramme/tls/tls.key")).isNotEmptyFile();
        assertThat(machine.resolve("etc/gramme/gramme.env"))
                .hasSameTextualContentAs(Path.of("src/main/packages/gramme.env"));
        assertThat(Shell.run("stat", "--format=%a", machine + "/etc/gramme/backup.env"))
                .isEqualTo("600\n");
        assertThat(machine.resolve("lib/systemd/system").toFile().list())
                .containsExactlyInAnyOrder(Path.of("deploy/systemd")
                        .toFile()
                        .list((parent, name) -> name.matches(".*\\.(service|timer)")));
    }

    @Test
    void both_include_the_notices() {
        assertThat(unpacked.resolve("THIRD-PARTY-NOTICES.txt")).hasContent("the notices");
        assertThat(machine.resolve("opt/gramme/THIRD-PARTY-NOTICES.txt")).hasContent("the notices");
    }

    private static void runThreeNodes(Path installation, Path home) throws Exception {
        Path log = home.resolve("demo.txt");
        Process demo = new ProcessBuilder(
                        command(installation, "demo --nodes 3 --data demo --http-port 28181 --bridge-port 27901"))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(3))
                    .untilAsserted(() -> assertThat(log).content().contains("nodes are ready"));
            List<String> urls = urlsIn(log);
            Shell.run(command(installation, "put greetings world hello --url " + urls.getFirst()));

            assertThat(Shell.run(command(installation, "get greetings world --url " + urls.getLast())))
                    .isEqualToIgnoringNewLines("hello");
            // The launcher could find this machine's JDK even without an environment.
            assertThat(Stream.concat(Stream.of(demo.toHandle()), demo.children()))
                    .map(process -> Path.of(process.info().command().orElseThrow()))
                    .hasSize(4)
                    .allSatisfy(executable -> assertThat(executable).startsWith(installation));
        } finally {
            demo.destroy();
            demo.waitFor();
        }
    }

    private static List<String> urlsIn(Path log) throws IOException {
        return Pattern.compile("http://127\\.0\\.0\\.1:\\d+")
                .matcher(Files.readString(log))
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    private static String[] command(Path installation, String arguments) {
        return Stream.concat(
                        Stream.of("env", "-i", "PATH=/usr/bin:/bin", installation + "/gramme"),
                        Stream.of(arguments.split(" ")))
                .toArray(String[]::new);
    }
}
