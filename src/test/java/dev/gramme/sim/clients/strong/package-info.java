/**
 * The clients of strong buckets, transactions and DynamoDB's items. They record their requests and answers, so that the
 * checkers can search for an order that explains them all.
 *
 * <p>For example, a {@link StrongClient} replaces a value on a condition, and the answer gets lost. It sends the same
 * request to another node, and the checkers require that the two attempts act as one write.
 */
@NullMarked
package dev.gramme.sim.clients.strong;

import org.jspecify.annotations.NullMarked;
