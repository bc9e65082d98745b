/** The tools of a developer: the development node, live reload, and applications that are built on the clients. */
package dev.gramme.it.development;
