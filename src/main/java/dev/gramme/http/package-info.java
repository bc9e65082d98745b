/**
 * The parts that all front ends share: limits on requests and bodies, problems, replies, metrics and the audit log.
 * {@code access} authenticates clients, and {@code listing} pages through keys.
 *
 * <p>The front ends are {@code rest}, {@code dynamodb}, {@code console} and {@code health}. They share one port,
 * translate between HTTP and the beans of the node, and do not use each other.
 */
@NullMarked
package dev.gramme.http;

import org.jspecify.annotations.NullMarked;
