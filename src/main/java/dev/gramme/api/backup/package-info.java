/** The JSON of backups and restores. */
@NullMarked
package dev.gramme.api.backup;

import org.jspecify.annotations.NullMarked;
