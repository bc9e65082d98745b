/**
 * Counts what each read of both APIs costs, with the production front ends on top of a simulated cluster. To cover
 * another read, add a row to {@code RestReads} or {@code TableReads}.
 */
package dev.gramme.http.cost;
