/**
 * The client for one node's {@code /v1/backup} API. A backup reads its pages through a {@link BackupSource}, and a
 * restore the Merkle leaves by which it verifies a partition.
 */
@NullMarked
package dev.gramme.tools.backup.source;

import org.jspecify.annotations.NullMarked;
