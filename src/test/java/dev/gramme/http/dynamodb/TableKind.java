package dev.gramme.http.dynamodb;

/** The two kinds of table. Their items are written by different code, so most tests of items run with both. */
enum TableKind {
    STRONG,
    ALWAYS_WRITABLE
}
