/**
 * Decides whether a plain put or get had to succeed. {@link dev.gramme.sim.availability.WatchedRequest} notes what
 * hinders each node while the request runs. The request must succeed if the unhindered nodes form its quorum, and if
 * its deadline leaves time to try all hindered ones first ({@code WorstCase}).
 * {@link dev.gramme.sim.availability.WatchedStrongRequest} does the same for strong keys.
 */
package dev.gramme.sim.availability;
