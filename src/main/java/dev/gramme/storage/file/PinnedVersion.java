package dev.gramme.storage.file;

import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Keeps commits from overwriting the pages of one version of a data file, so that a second, read-only opening can read
 * it without the file's lock. The file can't reuse any space that becomes free meanwhile.
 *
 * @param writtenBytes tells how much was written to the file since it was opened. All of that may make a pinned file
 *     grow, so the scrub releases the pin and takes a newer one when it has become too much
 * @param isOpen false once the file was closed, replaced or deleted. The pin then protects nothing, so wrong bytes are
 *     no sign of damage
 * @param quarantine sets the damaged file aside. It returns false, and does nothing, unless the file is still open,
 *     because the path may lead to an intact replacement by then
 */
public record PinnedVersion(
        StateFile.FileVersion version,
        LongSupplier writtenBytes,
        BooleanSupplier isOpen,
        Predicate<StoreBrokenException> quarantine,
        Runnable release) {}
