/**
 * The immutable values that all other packages share, and the rules for combining them. Nothing here knows about
 * messages, files, threads or clocks.
 *
 * <ul>
 *   <li>{@code ring}: consistent hashing, partitions and preference lists (Dynamo 4.2, 4.3).
 *   <li>{@code version}: vector clocks, as dotted version vectors, and siblings (Dynamo 4.4).
 *   <li>{@code request}: the get, put and list commands of clients, and their outcomes.
 *   <li>{@code bucket}, {@code access}: the properties of buckets and the access keys, which every node has.
 *   <li>{@code document}: JSON documents that are CRDTs.
 *   <li>{@code table}, {@code item}, {@code expression}, {@code statement}: the data model and the languages of Amazon
 *       DynamoDB's API.
 *   <li>{@code encoding}, {@code json}, {@code text}: small tools for bytes, JSON and messages to people.
 * </ul>
 */
@NullMarked
package dev.gramme.model;

import org.jspecify.annotations.NullMarked;
