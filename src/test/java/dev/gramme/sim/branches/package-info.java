/** Measures which branches of the protocol the seeds and the unit tests take, with JaCoCo. */
package dev.gramme.sim.branches;
