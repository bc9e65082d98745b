/** Measures which branches of the deciding code the seeds and the unit tests take, with JaCoCo. */
package dev.gramme.sim.branches;
