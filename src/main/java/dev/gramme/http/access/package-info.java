/**
 * Lets clients in by their keys.
 *
 * <p>{@link AccessFilter} sees every request before any resource does. It finds the key by the
 * hash of the secret that the client sent, and compares what the key allows with what the route needs. {@link
 * Routes} declares that for all routes in one place. A route that is missing there needs the
 * right to administer the cluster.
 *
 * <p>A refusal says what is missing, and never whether a key exists: a wrong, an expired and a removed one get the same
 * answer. A node looks secrets up by their hash. So the time that this takes tells nothing about a secret, although
 * hash tables do not compare in constant time.
 *
 * <p>Instead of a secret, a client may send a token of an identity provider ({@link
 * IdentityProvider}). It says which roles the client has, and access keys say what each role
 * allows.
 *
 * <p>A client may also show a certificate ({@link ClientCertificates}), if an access key was
 * made for a name in it. A secret or a token decides alone if there is one. So a client can change over from
 * certificates to secrets and back, and a forgotten certificate never widens what a secret allows.
 *
 * <p>Clients that send wrong secrets by the thousand wait for their answers ({@link
 * WrongKeys}), so that refusing them takes a small part of one core.
 */
@NullMarked
package dev.gramme.http.access;

import org.jspecify.annotations.NullMarked;
