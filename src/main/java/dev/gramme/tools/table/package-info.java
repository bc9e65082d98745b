/** The commands' access to DynamoDB tables, in this cluster or at any other endpoint with that API. */
@NullMarked
package dev.gramme.tools.table;

import org.jspecify.annotations.NullMarked;
