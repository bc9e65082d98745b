/**
 * Backups that every simulation makes during its faults. The decisions are those of {@code gramme backup}. The reads go
 * to the simulated disks directly and cause no event in a node, so a seed does the same with or without its backups.
 */
@NullMarked
package dev.gramme.sim.backups;

import org.jspecify.annotations.NullMarked;
