/**
 * Coordinates listings. A page covers one partition: {@code Pages} begins it, {@code ListOperation} merges the pages of
 * R owners, and {@code PageCompletion} gets the keys on which they differ. The states of a strong bucket are compared
 * at an owner ({@code StrongPage}, {@code ForwardedPage}). {@code SurveyOperation} lists many sparse partitions at
 * once.
 */
@NullMarked
package dev.gramme.protocol.coordinator.list;

import org.jspecify.annotations.NullMarked;
