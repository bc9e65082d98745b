package dev.gramme.api.cluster;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * The details of a finding, which keep what was observed apart from what may have caused it. Begin with {@link #of},
 * and add either the one cause that the evidence leaves, or the possible ones.
 */
@RegisterForReflection
@Schema(name = "DiagnosisExplanation", description = "Any part may be empty. Commands are in backticks.")
public record Explanation(
        @Schema(description = "What was measured or reported, beyond the title.")
        String observed,

        @Schema(description = "The cause, if the evidence rules out all others.")
        String cause,

        @Schema(description = "Otherwise the likely causes, each as a sentence.")
        List<String> possibleCauses,

        @Schema(description = "How to tell the possible causes apart.")
        String check,

        @Schema(description = "What to do. A step that can lose data comes with its condition.")
        String remedy) {

    public static Explanation of(String observed) {
        return new Explanation(observed.strip(), "", List.of(), "", "");
    }

    public Explanation alsoObserved(String more) {
        return new Explanation(join(Stream.of(observed, more)), cause, possibleCauses, check, remedy);
    }

    /** Names the cause. Use it only if the evidence rules out all others. */
    public Explanation causedBy(String onlyCause) {
        return new Explanation(observed, onlyCause, List.of(), "", remedy);
    }

    /** Lists the likely causes, and the command that tells them apart. */
    public Explanation possibly(List<String> causes, String howToTell) {
        return new Explanation(observed, "", List.copyOf(causes), howToTell, remedy);
    }

    public Explanation withRemedy(String steps) {
        return new Explanation(observed, cause, possibleCauses, check, steps.strip());
    }

    /** All parts as one paragraph. */
    public String asText() {
        return join(Stream.of(
                        Stream.of(observed, cause.isEmpty() ? "" : "Cause: " + cause),
                        possibleCauses.stream().map(each -> "Possible cause: " + each),
                        Stream.of(check, remedy))
                .flatMap(part -> part));
    }

    private static String join(Stream<String> texts) {
        return texts.map(String::strip).filter(text -> !text.isEmpty()).collect(Collectors.joining(" "));
    }
}
