/**
 * Coordinates listings. A page covers one partition: {@code Pages} begins it, {@code ListOperation} merges the pages of
 * R owners, and {@code PageCompletion} gets the keys on which they differ. The states of a strong bucket are compared
 * at an owner ({@code StrongPage}, {@code ForwardedPage}). {@code SurveyOperation} lists many sparse partitions at
 * once.
 *
 * <p>For example, n4 asks the owners n1 and n2 for a page of names. n1 lists a, b and c, and n2 only a and c. Either n2
 * has missed the write of b, or n1 has missed its delete. So n4 gets b, and leaves it out if it has no value.
 *
 * <p>The essay of {@link dev.gramme.protocol.coordinator} has the rules and terms that all requests share. In short, a
 * <em>suspect</em> has missed a ping but is not down yet, and a <em>site</em> is a data centre.
 */
@NullMarked
package dev.gramme.protocol.coordinator.list;

import org.jspecify.annotations.NullMarked;
