package dev.gramme.api.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * A node's answer when it has restored one page of a backup.
 *
 * @param records the number of states on the restored page
 */
@RegisterForReflection
@Schema
public record RestoredPage(
        int records,

        @Schema(
                description =
                        "With `check=true`, the keys that do not show the page's value, or show it in spite of a delete."
                                + " Absent if there are none.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Nullable
        List<KeptKey> kept) {}
