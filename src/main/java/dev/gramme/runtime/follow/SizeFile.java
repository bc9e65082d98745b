package dev.gramme.runtime.follow;

import dev.gramme.protocol.controlplane.follow.WantedSize;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the wanted number of nodes for {@code --follow FILE}. An operator or a script writes that number into the file,
 * and nodes then join or leave the ring to match it. The file is polled, so a failure is only reported in the result.
 */
final class SizeFile implements SizeSource {
    private static final int MAX_BYTES = 64;

    private final Path file;

    SizeFile(Path file) {
        this.file = file;
    }

    @Override
    public WantedSize read() {
        try (InputStream in = Files.newInputStream(file)) {
            return WantedSize.of(
                    Integer.parseInt(new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).strip()));
        } catch (IOException e) {
            return WantedSize.unreadable(e + ". Write the number of nodes into that file, and let the node read it");
        } catch (NumberFormatException e) {
            return WantedSize.unreadable("the file must hold the number of nodes and nothing else");
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
