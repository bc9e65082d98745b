/**
 * The parts that all front ends share: limits on requests and bodies, replies, metrics and the audit log.
 * {@code connection} guards the connections, {@code access} authenticates clients, and {@code problem} lists the errors
 * that they see. {@code listing} pages through keys, and {@code catalogue} changes tables and begins streams.
 *
 * <p>The front ends are {@code rest}, {@code dynamodb}, {@code console} and {@code health}. They share one port,
 * translate between HTTP and the beans of the node, and do not use each other.
 */
@NullMarked
package dev.gramme.http;

import org.jspecify.annotations.NullMarked;
