package dev.gramme.it.torture;

import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.SmallDisk;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A small disk for each node, which can be filled and stalled. It is an ext4 file system on an image in memory. On a
 * machine without loop devices it is a tmpfs, which can't be stalled. Needs Linux and root.
 */
final class Disks implements AutoCloseable {
    private static final int MEBIBYTES = 256;

    private final Path directory;
    private final List<SmallDisk> mounted = new CopyOnWriteArrayList<>();
    private final Thread cleanup = new Thread(this::unmountAll);
    private boolean canStall = true;
    private volatile @Nullable Path frozen;

    /** @param directory each disk is mounted below it, under the id of its node */
    Disks(Path directory) {
        this.directory = directory;
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    void mount(String id) throws IOException, InterruptedException {
        Path data = Files.createDirectories(directory.resolve(id));
        SmallDisk memory = SmallDisk.mount(directory.resolve(id + "-image"), MEBIBYTES + 1);
        mounted.add(memory);
        String image = memory.directory().resolve("ext4").toString();
        try {
            Shell.run("mkfs.ext4", "-q", "-m", "0", "-b", "4096", image, MEBIBYTES + "m");
            mounted.add(SmallDisk.mountImage(image, data));
        } catch (IOException e) {
            System.out.println("disks can't be stalled: " + e.getMessage());
            canStall = false;
            mounted.add(SmallDisk.mount(data, MEBIBYTES));
        }
        Files.deleteIfExists(data.resolve("lost+found"));
    }

    boolean canStall() {
        return canStall;
    }

    /** Lets all writes to a node's disk wait while {@code meanwhile} runs. */
    void stall(TestNode node, Runnable meanwhile) throws IOException, InterruptedException {
        frozen = node.data();
        Shell.run("fsfreeze", "--freeze", node.data().toString());
        try {
            meanwhile.run();
        } finally {
            thaw();
        }
    }

    private void thaw() throws IOException, InterruptedException {
        Path disk = frozen;
        frozen = null;
        if (disk != null) {
            Shell.run("fsfreeze", "--unfreeze", disk.toString());
        }
    }

    /** Takes all room that is left on a node's disk, until the returned file is deleted. */
    Path fill(TestNode node) throws IOException {
        return SmallDisk.fill(node.data());
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(cleanup);
        unmountAll();
    }

    /** Also runs when the user interrupts the test: a node that waits for a stalled disk can't even be killed. */
    private void unmountAll() {
        try {
            thaw();
        } catch (IOException e) {
            System.err.println(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        mounted.reversed().forEach(SmallDisk::unmount);
    }
}
