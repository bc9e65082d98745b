/**
 * Checks what work costs. Each {@code CostCase} uses one feature at its limits, in a cluster with slow links or slow
 * disks. {@code CostSimulation} runs it with four checkers: bounded traffic, bounded memory, a quiet cluster
 * afterwards, and a bystander that is served throughout.
 */
package dev.gramme.sim.cost;
