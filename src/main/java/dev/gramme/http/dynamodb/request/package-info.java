/** The parts that all operations share: a request with its sender and parameters, and the form of the answers. */
@NullMarked
package dev.gramme.http.dynamodb.request;

import org.jspecify.annotations.NullMarked;
