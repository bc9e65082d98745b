package dev.gramme.it.torture;

import dev.gramme.it.harness.BitFlips;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Fills, stalls, damages and wipes the disk of a node. */
record DiskFaults(Stage stage) {
    private static final int MAX_FLIPPED_BITS = 16;

    List<Fault> all() {
        List<Fault> faults = new ArrayList<>(List.of(
                new Fault("full disk", this::fill),
                new Fault("flipped bits", this::flipBits),
                new Fault("wiped disk", this::wipe)));
        if (stage.disks().canStall()) {
            faults.add(new Fault("slow disk", this::stall));
        } else {
            stage.probes().recordImpossible("slow disk (needs loop devices and ext4)");
        }
        return faults;
    }

    private void fill() throws IOException {
        TestNode node = stage.anyNode();
        Path filler = stage.disks().fill(node);
        stage.last();
        stage.probes().look(node);
        Files.delete(filler);
    }

    private void stall() throws IOException, InterruptedException {
        TestNode node = stage.anyNode();
        for (int i = 0; i < 6; i++) {
            stage.disks().stall(node, () -> stage.pass(100, 3_000));
            stage.pass(0, 200);
        }
    }

    /** Ends with a scrub. Otherwise damage that nobody has read could meet the loss of another copy. */
    private void flipBits() throws IOException, InterruptedException {
        TestNode node = stage.anyNode();
        node.kill9();
        stage.circumstances().recordLostDisk(node.id());
        // The files differ from run to run, and must not shift the numbers that later faults draw.
        new BitFlips(node, Stage.PARTITIONS, new Random(stage.random().nextLong())).flip(MAX_FLIPPED_BITS);
        node.start().awaitReady();
        Operator.scrub(node);
    }

    private void wipe() throws InterruptedException {
        TestNode node = stage.anyNode();
        node.kill9();
        stage.circumstances().recordLostDisk(node.id());
        node.wipe();
        node.start().awaitReady();
    }
}
