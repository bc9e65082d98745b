package dev.gramme.api.cluster;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The problems of a cluster, and their remedies. */
@RegisterForReflection
@Schema
public record Diagnosis(
        String seenBy,

        @Schema(description = "The worst first. Empty if all is well.")
        List<Finding> findings,

        @Schema(description = "Who reaches whom: one entry for each node that has reported its connections.")
        List<Links> links) {

    /** The connections from one node to the others. */
    @Schema(name = "DiagnosisLinks")
    @RegisterForReflection
    public record Links(
            String from,

            @Schema(description = "By connected peer, the median round trip of the last 20 seconds.")
            Map<String, Double> roundTripMillis,

            @Schema(description = "The connected peers whose link is slow or unsteady.")
            List<String> troubled,

            @Schema(description = "The peers to which there is no connection.")
            List<String> unreachable) {}

    @Schema(name = "DiagnosisFinding")
    @RegisterForReflection
    public record Finding(
            @Schema(description = "The kind of finding, such as `slow-disk`: a section of docs/alerts.md.")
            String rule,

            @Schema(enumeration = {"critical", "warning", "info"})
            String level,

            @Schema(description = "The affected nodes. Empty if it concerns the whole cluster.")
            List<String> nodes,

            @Schema(description = "The problem, as a sentence without a full stop.")
            String title,

            @Schema(description = "Details and the remedy. Commands are in backticks.")
            String advice) {}

    public boolean needsAttention() {
        return findings.stream().anyMatch(finding -> !finding.level().equals("info"));
    }

    /** Returns the same findings with other advice. */
    public Diagnosis withAdvice(Function<Finding, String> advice) {
        return new Diagnosis(
                seenBy,
                findings.stream()
                        .map(each -> new Finding(each.rule, each.level, each.nodes, each.title, advice.apply(each)))
                        .toList(),
                links);
    }
}
