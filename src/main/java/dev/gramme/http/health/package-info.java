/**
 * Health checks for orchestrators and operators: is the process alive, has it started, can it serve requests, and how
 * is the cluster?
 *
 * <p>The four checks differ in what happens when they fail:
 *
 * <ul>
 *   <li>{@code live}: the orchestrator restarts the process. So only a process that is stuck fails it, and never a
 *       fault of another node.
 *   <li>{@code started}: the orchestrator waits. The check waits for the log and for the ring, but not for an operator
 *       to let the node join.
 *   <li>{@code ready}: the load balancer sends requests elsewhere, and a rolling restart waits.
 *       {@link dev.gramme.protocol.readiness} decides it.
 *   <li>{@code cluster}: operators are alerted. This check fails as soon as a member is down, a disk is full, or a
 *       partition has fewer than N live owners, even if every request still succeeds.
 * </ul>
 */
@NullMarked
package dev.gramme.http.health;

import org.jspecify.annotations.NullMarked;
