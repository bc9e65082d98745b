/**
 * The command line. The same executable runs a node ({@code server}), a local trial cluster ({@code demo}) and the
 * client of the REST API (all other commands). Only {@code server} starts Quarkus; the other commands open no port and
 * start quickly.
 *
 * <p><b>A write exits with 4, failed, only if no node applied it.</b> If a response is lost, the write may have
 * happened, whatever the next node reports about its own attempt. The command then exits with 5, indeterminate, and
 * prints the idempotency key with which the user can retry safely. So a shell script gets the same guarantee as any
 * other client (sections 3 and 4.5 of the paper).
 *
 * <ul>
 *   <li>{@link RestClient} asks the given nodes in turn, because any node can serve any request (section
 *       2.3, symmetry).
 *   <li>{@link dev.gramme.cli.bulk.Import} writes each entry until it is acknowledged, and replaces the value that the
 *       key had. The idempotency key identifies the entry and the run of the import. So a retry or a resumed import
 *       changes nothing, and a new run writes again. {@link dev.gramme.tools.input} reads the input.
 *   <li>{@link dev.gramme.cli.bench.LoadGenerator} measures latency. With a fixed request rate it measures from the
 *       time when a request was due, not from when it was sent. Otherwise a stalled server would be judged only by the
 *       few requests in flight, not by all that had to wait (Gil Tene's "coordinated omission").
 *   <li>{@link dev.gramme.cli.cluster.ClusterGroup} changes the ring in three steps: stage, plan, commit. A commit
 *       names the plan that was shown, so nobody starts a change without having seen it. Riak's {@code riak-admin
 *       cluster} works the same way.
 *   <li>{@link dev.gramme.tools.backup.PartitionBackup} copies a partition while its owners serve clients. If the
 *       owners agree, it reads one of them; if they differ, it reads and merges them. An incremental backup compares
 *       Merkle trees, and fetches only what has changed. {@link dev.gramme.tools.backup.Manifest} records the age of
 *       each file, so that {@code restore} can refuse data whose tombstones the cluster has purged since.
 *   <li>{@link dev.gramme.cli.demo.DemoCommand} runs each node as a process of its own, with a script that starts it
 *       again.
 * </ul>
 */
@NullMarked
package dev.gramme.cli;

import dev.gramme.tools.rest.RestClient;
import org.jspecify.annotations.NullMarked;
