package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Explanation;
import dev.gramme.api.cluster.Probes;
import dev.gramme.transport.HostAndPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Judges who answers at the URLs that the members advertise to clients.
 *
 * <p>The operator's machine may be outside the cluster's network, behind a tunnel, or in a network that uses the same
 * addresses for other things. So its failure to reach a member is a warning only with a second witness.
 */
public final class AddressRules {
    /**
     * The result of the command's request to a URL.
     *
     * @param bootId of the node that has identified itself; empty if none has
     * @param failure why none has
     * @param isStranger whether a server has answered that is certainly not the member, or can't prove that it is
     */
    public record Answer(String bootId, String failure, boolean isStranger) {}

    private final Probes probes;
    private final Map<String, Answer> answers;

    private AddressRules(Probes probes, Map<String, Answer> answers) {
        this.probes = probes;
        this.answers = answers;
    }

    static void apply(Probes probes, Map<String, Answer> answers, List<Diagnosis.Finding> found) {
        AddressRules rules = new AddressRules(probes, answers);
        List<String> unchecked = new ArrayList<>();
        String example = "";
        for (Probes.Target member : probes.members()) {
            if (answers.get(member.id()) instanceof Answer answer && !rules.isFound(member)) {
                if (!rules.warn(member, answer, new Findings(Rule.WRONG_ADDRESS, found))) {
                    unchecked.add(member.id());
                    example = example.isEmpty() ? member.url() + ": " + rules.describe(answer) : example;
                }
            }
        }
        if (!unchecked.isEmpty()) {
            new Findings(Rule.NOT_PROBED, found)
                    .add(
                            List.of(),
                            "This machine can't check the advertised address of " + Findings.names(unchecked),
                            Explanation.of("At " + example + ". That is normal outside the cluster's network.")
                                    .withRemedy("To check what clients see, run `gramme doctor` where they run."));
        }
    }

    private boolean isFound(Probes.Target member) {
        return answers.get(member.id()) instanceof Answer answer
                && answer.bootId().equals(member.run());
    }

    private Optional<Probes.Target> memberBehind(Answer answer) {
        return probes.members().stream()
                .filter(other -> other.run().equals(answer.bootId()))
                .findAny();
    }

    private String describe(Answer answer) {
        return answer.bootId().isEmpty()
                ? answer.failure()
                : memberBehind(answer).map(Probes.Target::id).orElse("a node that is not this member") + " answers";
    }

    /** Adds a finding and returns true, unless the fault may lie with the operator's machine alone. */
    private boolean warn(Probes.Target member, Answer answer, Findings findings) {
        String remedy = "Clients that know the ring, backups and repairs use this address. If it is wrong, restart "
                + member.id() + " with the right `--advertise-http`.";
        String observed = "From this machine: " + describe(answer) + ".";
        if (memberBehind(answer).isPresent()
                || (answer.isStranger()
                        && !isForwardedToHost(member)
                        && probes.members().stream().anyMatch(this::isFound))) {
            findings.add(
                    member.id(),
                    member.id() + " advertises " + member.url() + ", but was not found there",
                    Explanation.of(observed)
                            .possibly(
                                    List.of(
                                            "The address is that of another server or of a load balancer.",
                                            "A DNS record, a forwarded port or a certificate is wrong.",
                                            member.id() + " has just restarted."),
                                    "Run `curl " + member.url() + "/v1/ring/node` here and on " + member.id()
                                            + ". It should name the run " + member.run() + ".")
                            .withRemedy(remedy));
            return true;
        }
        List<String> witnesses = failedWitnesses(member);
        if (!answer.isStranger() && !witnesses.isEmpty()) {
            findings.add(
                    member.id(),
                    member.id() + " advertises " + member.url() + ", where it can't be reached",
                    Explanation.of(observed + " " + Findings.names(witnesses) + " can't connect to it either.")
                            .possibly(
                                    List.of(
                                            "The address is wrong, or the node listens on another one (`--http`).",
                                            "A firewall blocks the port."),
                                    "Run `curl " + member.url() + "/v1/ring/node` on " + member.id()
                                            + ". If it answers there, look at the network.")
                            .withRemedy(remedy));
            return true;
        }
        return false;
    }

    /**
     * The other members that can't connect to this one's URL although they can to another's; empty if one of them can.
     * Members that reach no URL at all prove nothing: the addresses may be meant for another network.
     */
    private List<String> failedWitnesses(Probes.Target member) {
        if (member.report() == null || isForwardedToHost(member)) {
            // A member that has not reported may have died a moment ago, and its address is then not at fault.
            return List.of();
        }
        List<String> witnesses = new ArrayList<>();
        for (Probes.Target other : probes.members()) {
            if (!other.id().equals(member.id()) && other.report() instanceof Probes.Report report) {
                if (report.reachedUrls().contains(member.id())) {
                    return List.of();
                }
                if (report.unreachedUrls().contains(member.id()) && isComparable(other, report, member)) {
                    witnesses.add(other.id());
                }
            }
        }
        return witnesses;
    }

    /** A firewall may let each member reach only its own URL, so that counts only if the target fails even at that. */
    private static boolean isComparable(Probes.Target witness, Probes.Report report, Probes.Target member) {
        boolean failsAtItself = member.report() instanceof Probes.Report own
                && own.unreachedUrls().contains(member.id());
        return report.reachedUrls().stream().anyMatch(reached -> failsAtItself || !reached.equals(witness.id()));
    }

    /** A container may advertise a port on its host's loopback, which means something else on any other machine. */
    private static boolean isForwardedToHost(Probes.Target member) {
        return isLoopback(member.url().replaceFirst(".*://", "")) && !isLoopback(member.bridge());
    }

    private static boolean isLoopback(String address) {
        try {
            return HostAndPort.parse(address).isLoopback();
        } catch (IllegalArgumentException noAddress) {
            return false;
        }
    }
}
