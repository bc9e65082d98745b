/**
 * DynamoDB's expressions: conditions, updates and projections. {@link dev.gramme.expression.Parser} has the grammar.
 * {@link dev.gramme.expression.Placeholders} reads those of one request. Errors are
 * worded as AWS words them.
 */
@NullMarked
package dev.gramme.expression;

import org.jspecify.annotations.NullMarked;
