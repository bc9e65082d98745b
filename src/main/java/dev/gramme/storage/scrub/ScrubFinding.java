package dev.gramme.storage.scrub;

import java.nio.file.Path;

/**
 * Damage that was found by the scrub, the background check of everything on the disk.
 *
 * @param file where it was found, before the file was moved to the quarantine directory
 * @param offset of the damage, or of the bytes that were read last; -1 if the file as a whole is damaged
 * @param description describes the damage in a sentence
 */
public record ScrubFinding(Path file, long offset, String description, long foundMillis) {
    static ScrubFinding now(Path file, long offset, String description) {
        return new ScrubFinding(file, offset, description, System.currentTimeMillis());
    }
}
