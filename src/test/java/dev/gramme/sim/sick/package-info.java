/** Bounds the latency of requests, in the simulator's exact time, while one node is slow in any one way. */
package dev.gramme.sim.sick;
