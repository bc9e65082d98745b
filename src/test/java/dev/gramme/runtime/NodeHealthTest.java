package dev.gramme.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.storage.StorageStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeHealthTest {
    private static String ofDisk(boolean full, List<String> unavailableFiles, List<String> damage) {
        return NodeHealth.ofDisk(
                        new StorageStatus(true, full, "", true, 0, 0, 0, 0, 0, 0, 0, 0, 0, unavailableFiles, damage))
                .map(problem -> problem.rule() + ": " + problem.text())
                .orElse("");
    }

    @Test
    void the_worst_problem_of_the_disk_is_named() {
        List<String> damage = List.of("a bad page");
        assertEquals("", ofDisk(false, List.of(), List.of()));
        assertEquals("disk-damage: damage found on the disk: a bad page", ofDisk(false, List.of(), damage));
        assertTrue(ofDisk(true, List.of(), damage).startsWith("disk-full: the disk is full"));
        assertEquals(
                "disk-damage: a can't be used (and 1 more files)",
                ofDisk(true, List.of("a can't be used", "b"), damage));
    }
}
