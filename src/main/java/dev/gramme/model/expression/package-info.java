/**
 * DynamoDB's expressions: conditions, updates and projections. {@link Parser} has the grammar.
 * {@link Placeholders} reads those of one request. Errors are
 * worded as AWS words them.
 */
@NullMarked
package dev.gramme.model.expression;

import org.jspecify.annotations.NullMarked;
