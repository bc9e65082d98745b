/** Runs the paging loops of Query and Scan in the simulator, and checks their pages. */
package dev.gramme.sim.queries;
