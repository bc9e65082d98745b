package dev.gramme.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running node takes up the files that an operator or another program replaces. */
@Tag("slow")
class WatchedCertificatesTest {
    private static final Issuer ISSUER = new Issuer();

    @TempDir
    private Path directory;

    private final CertificateFiles first = ISSUER.node("shop", ISSUER);
    private final CertificateFiles second = ISSUER.node("shop", ISSUER);
    private WatchedCertificates<CertificateFiles, NodeTls> watched;

    @BeforeEach
    void start() throws IOException {
        write(first);
        watched = new WatchedCertificates<>(directory, CertificateFiles::read, files -> NodeTls.of(files, "shop"));
    }

    @Test
    void files_that_stay_the_same_change_nothing() {
        assertFalse(watched.reread());
        assertFalse(watched.reread());
    }

    @Test
    void renewed_files_are_used_and_so_are_the_earlier_ones_when_they_return() throws IOException {
        write(second);
        assertUsed(second);
        write(first);
        assertUsed(first);
    }

    @Test
    void files_that_are_being_written_are_read_again() throws IOException {
        Files.write(directory.resolve("tls.crt"), second.certificate().getBytes());
        assertFalse(watched.reread());
        write(second);

        assertUsed(second);
        assertEquals("", watched.problem());
    }

    @Test
    void a_list_of_authorities_of_which_half_is_written_is_not_used() throws IOException {
        CertificateFiles both = ISSUER.node("shop", new Issuer(), ISSUER);
        write(both);
        assertUsed(both);

        Files.write(directory.resolve("ca.crt"), first.authorities().getBytes());
        assertFalse(watched.reread());
        write(both);
        assertFalse(watched.reread());
        assertFalse(watched.reread());
        assertEquals(2, watched.current().credentials().authorities().size());
    }

    @Test
    void the_last_good_certificates_stay_in_use_while_the_files_are_bad_or_missing() throws IOException {
        Files.write(directory.resolve("tls.key"), second.key().getBytes());
        assertFalse(watched.reread());
        assertFalse(watched.reread());
        assertTrue(watched.problem().contains("tls.key is not the key"), watched.problem());

        Files.delete(directory.resolve("tls.crt"));
        assertFalse(watched.reread());
        assertFalse(watched.reread());
        assertTrue(watched.problem().contains("tls.crt does not exist"), watched.problem());
        assertEquals(
                first.certificate(), watched.current().credentials().files().certificate());

        write(second);
        assertUsed(second);
        assertEquals("", watched.problem());
    }

    private void assertUsed(CertificateFiles files) {
        assertFalse(watched.reread());
        assertTrue(watched.reread());
        assertEquals(
                files.certificate(), watched.current().credentials().files().certificate());
    }

    private void write(CertificateFiles files) throws IOException {
        Files.write(directory.resolve("tls.crt"), files.certificate().getBytes());
        Files.write(directory.resolve("tls.key"), files.key().getBytes());
        Files.write(directory.resolve("ca.crt"), files.authorities().getBytes());
    }
}
