/**
 * Pure values and the rules for combining them: versions, rings, buckets, requests, documents, access keys, and
 * DynamoDB's items and expressions. Nothing here knows about messages, files, threads or clocks.
 */
@NullMarked
package dev.gramme.model;

import org.jspecify.annotations.NullMarked;
