/**
 * The meaning of JSON values and pointers, shared by documents, conditions and indexes.
 *
 * <p>Numbers are equal if they have the same value, however they are written. Arrays are equal if their elements are,
 * in order, and objects if their fields are, in any order. Only numbers and texts have an order.
 */
@NullMarked
package dev.gramme.model.json;

import org.jspecify.annotations.NullMarked;
