package dev.gramme.it.harness;

import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** A file system in memory with a chosen size, to test a full disk with a real process. Needs Linux and root. */
public final class SmallDisk {
    private final Path directory;

    private SmallDisk(Path directory) {
        this.directory = directory;
    }

    /** Mounts the file system. The permission to do so is one of the test's {@link Prerequisites}. */
    public static SmallDisk mount(Path directory, int mebibytes) throws IOException, InterruptedException {
        Prerequisites.require(Files.exists(Path.of("/proc/mounts")), "needs Linux, for tmpfs");
        Files.createDirectories(directory);
        int status = run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", directory.toString());
        Prerequisites.require(status == 0, "needs root, to mount a file system");
        return new SmallDisk(directory);
    }

    /** Mounts the file system in an image through a loop device. */
    public static SmallDisk mountImage(String image, Path directory) throws IOException, InterruptedException {
        Shell.run("mount", "-o", "loop", image, directory.toString());
        return new SmallDisk(directory);
    }

    public Path directory() {
        return directory;
    }

    /** Adds space, like an operator who deletes files or grows the volume. */
    public void growTo(int mebibytes) throws IOException, InterruptedException {
        Shell.run("mount", "-o", "remount,size=" + mebibytes + "m", directory.toString());
    }

    /** Takes all room that is left on a small disk, until the returned file in {@code directory} is deleted. */
    public static Path fill(Path directory) throws IOException {
        Path filler = directory.resolve("filler");
        byte[] block = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("No space left")) {
                throw e;
            }
        }
        return filler;
    }

    /** Unmounts the file system. The kernel frees it once no process or loop device uses it any more. */
    public void unmount() {
        Awaitility.await("unmounting " + directory)
                .atMost(Duration.ofSeconds(20))
                .until(() -> run("umount", "--lazy", directory.toString()) == 0);
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(List.of(command))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
