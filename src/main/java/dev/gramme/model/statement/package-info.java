/**
 * DynamoDB's subset of PartiQL, as another syntax for its classic operations. A {@link Statement} is parsed straight
 * into the conditions, paths and updates of the package {@code expression}. A parameter becomes a literal and never
 * passes through the tokens, so it can't become syntax. The rules come from AWS's documentation.
 */
@NullMarked
package dev.gramme.model.statement;

import org.jspecify.annotations.NullMarked;
