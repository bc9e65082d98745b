/**
 * Gramme: an always-writable, replicated key-value store after Amazon's Dynamo (DeCandia et al., SOSP 2007).
 *
 * <p>The path of a class says whether it is pure. {@code model} holds values, and {@code protocol} holds the state
 * machines, one package for each technique of the paper. Both only decide: given the same events and times they decide
 * the same, so a test can replay a whole cluster from one seed. The other packages act: {@code storage}, {@code
 * transport}, {@code http} and {@code cli} meet in {@code runtime}, and share {@code api}, {@code tls} and
 * {@code rate}. {@code tools} does the work of the commands that move data.
 *
 * <p>{@code ArchitectureTest} checks which package may use which, and {@code docs/internals/architecture.md} explains
 * it.
 */
@NullMarked
package dev.gramme;

import org.jspecify.annotations.NullMarked;
