/**
 * The commands that clients give a node, and their outcomes: Dynamo's {@code get} and {@code put} (4.1), and listings.
 * Every front end translates its requests into these, and a coordinator executes them.
 *
 * <p>A {@link GetCommand} ends in a {@link GetOutcome}, a {@link PutCommand} in a {@link PutOutcome}, and a
 * {@link ListCommand} in a {@link ListOutcome}. {@link RequestOptions} has R, W and the deadline.
 */
@NullMarked
package dev.gramme.model.request;

import org.jspecify.annotations.NullMarked;
