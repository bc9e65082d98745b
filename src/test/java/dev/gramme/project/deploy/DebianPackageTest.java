package dev.gramme.project.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the package's script after an installation, in a directory that stands for the whole machine. */
@DisabledOnOs(OS.WINDOWS)
class DebianPackageTest {
    private static final String WITHOUT_TLS = "etc/systemd/system/gramme.service.d/without-tls.conf";

    @TempDir
    Path machine;

    @BeforeEach
    void unpack_the_default_settings() throws IOException {
        write("usr/share/gramme/gramme.env", "default");
        write("usr/share/gramme/backup.env", "default");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etc/fstab             | /dev/sdb /var/lib/private/gramme ext4 nofail 0 2 | true
            proc/self/mounts      | /dev/sdb /var/lib/private xfs rw 0 0             | true
            etc/fstab             | /dev/sdb /var/lib/private/gramme/log xfs rw 0 0  | true
            etc/gramme/gramme.env | GRAMME_DATA=/var/lib/private/gramme              | true
            etc/fstab             | #/dev/sdb /var/lib/private/gramme ext4 rw 0 2    | false
            etc/fstab             | /dev/sdb /var/lib/private/gramme-backup xfs rw   | false
            etc/fstab             | /dev/sdb /var/lib xfs rw 0 0                     | false
            """)
    void data_stays_in_the_private_directory_if_something_is_tied_to_it(String file, String line, boolean stays)
            throws Exception {
        installProgram();
        write("var/lib/private/gramme/identity", "");
        Files.createSymbolicLink(machine.resolve("var/lib/gramme"), Path.of("private/gramme"));
        write(file, line + "\n");

        configure("0.6.0");

        assertEquals(
                stays, Files.exists(machine.resolve("etc/systemd/system/gramme.service.d/private-directory.conf")));
        assertEquals(line + "\n", Files.readString(machine.resolve(file)));
    }

    @Test
    void a_node_that_was_installed_without_tls_stays_in_its_cluster() throws Exception {
        Files.createDirectories(machine.resolve("etc/gramme"));
        Files.writeString(machine.resolve("etc/gramme/cluster.key"), "of all nodes");

        configure("0.1.0");

        assertFalse(Files.exists(machine.resolve("etc/gramme/tls")));
        String service = Files.readString(machine.resolve(WITHOUT_TLS));
        assertTrue(
                service.contains("\nLoadCredential=\nLoadCredential=cluster.key:/etc/gramme/cluster.key\n"), service);
        assertTrue(
                service.contains("\nExecStart=\nExecStart=/opt/gramme/gramme server"
                        + " --cluster-key-file=${CREDENTIALS_DIRECTORY}/cluster.key\n"),
                service);
    }

    @Test
    void a_new_node_gets_certificates_and_an_access_key_of_its_own() throws Exception {
        installProgram();

        configure("");

        Path key = machine.resolve("etc/gramme/tls/first.key");
        String secret = Files.readString(key);
        assertTrue(secret.length() > 40, secret);
        assertFalse(Files.exists(machine.resolve(WITHOUT_TLS)));
        configure("0.1.0");
        assertEquals(secret, Files.readString(key), "an upgrade keeps it");
    }

    @Test
    void an_interrupted_installation_can_be_repeated() throws Exception {
        installProgram();
        Path authority = Files.createDirectories(machine.resolve("etc/gramme/ca"));
        Files.createFile(authority.resolve("ca.key"));

        configure("");

        assertTrue(Files.exists(machine.resolve("etc/gramme/tls/first.key")));
        Files.delete(machine.resolve("etc/gramme/tls"));
        Files.delete(authority.resolve("localhost/cluster.key"));
        configure("");
        assertTrue(Files.exists(machine.resolve("etc/gramme/tls/cluster.key")));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(machine.resolve(file).getParent());
        Files.writeString(machine.resolve(file), text);
    }

    /** Installs a program that makes certificates as {@code gramme tls} does: it never replaces a CA. */
    private void installProgram() throws IOException {
        Path program = machine.resolve("opt/gramme/gramme");
        Files.createDirectories(program.getParent());
        Files.createDirectories(machine.resolve("etc/gramme"));
        Files.writeString(program, """
            #!/bin/sh
            if [ "$2" = init ] && [ -e "$3/ca.crt" ]; then exit 4; fi
            mkdir -p "$3/localhost"
            touch "$3/ca.key" "$3/ca.crt" "$3/localhost/cluster.key"
            """);
        assertTrue(program.toFile().setExecutable(true));
    }

    /** @param before the version that was installed; empty if there was none */
    private void configure(String before) throws IOException, InterruptedException {
        ProcessBuilder script = new ProcessBuilder("sh", "src/main/packages/deb/postinst", "configure", before);
        script.environment().put("DPKG_ROOT", machine.toString());
        Process process = script.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes());
        assertEquals(0, process.waitFor(), output);
    }
}
