/**
 * Runs the scripts in {@code src/test/resources/scripts} on a simulated cluster. Each script explains one protocol by
 * an example, and tests that the production code still behaves as the example says.
 *
 * <h2>The format</h2>
 *
 * <p>A line that begins with {@code #} is a comment. An indented line is output that the command above it must
 * produce. Any other line is a command:
 *
 * <pre>
 * [strong] key cart           starts four nodes, and chooses the key for all other commands
 * put milk via A [if tea]     writes with the context of the last answer; only a strong key takes a condition
 * delete via A
 * get via A
 * show                        prints what each node has on its disk
 * crash A, restart A          kills the process and starts it again
 * pause A, resume A           freezes the process and lets it continue
 * hold A, deliver A           delays the messages that A sends about the key, and lets them arrive
 * replay A -&gt; B               delivers a copy of the first message from A to B
 * run 10s                     lets time pass, and does not show undeliverable messages
 * run until promise           lets time pass until the next message begins with this word
 * leave A                     stages, plans and commits a ring without A
 * run until all are ready     lets time pass until all nodes have reached this phase of the ring change
 * summarize                   shows only what the owners of strong keys agree on, and what clients are told
 * transact tea via D, crash when locked
 *                             starts a transaction, and kills D once a line of the summary ends with this word
 * </pre>
 *
 * <p>The nodes are named after their place in the key's preference list: A, B and C are its owners, and D is the
 * fallback. In the output, {@code A -> B} is a message that arrives, and {@code A:} is something that A has made
 * durable or has answered to its client.
 *
 * <p>Messages about the key arrive one at a time, in the order in which they were sent, and each waits until the disks
 * are idle. So the output does not depend on random latencies. Gossip crosses the simulated network as usual and is
 * not shown. Anti-entropy is switched off, because it would do the work of the protocol that a script is about.
 *
 * <h2>Changing a script</h2>
 *
 * <p>Write the comments and commands, let the test fill in the output, and check in the diff that the comments are
 * true:
 *
 * <pre>mvn test -Dtest=ScriptsTest -Dscripts.rewrite=true</pre>
 */
package dev.gramme.sim.scripts;
