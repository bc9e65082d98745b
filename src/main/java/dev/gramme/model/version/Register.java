package dev.gramme.model.version;

import java.util.List;
import java.util.Objects;

/**
 * The part of a state that only keys of strong buckets have. See the package {@code strong}.
 *
 * @param accepted the ballot at which the state was proposed; {@link Ballot#NONE} if there is only a promise
 * @param promised the owner accepts no lower ballot; at least {@code accepted}
 * @param requests the encoded recent requests of the key. They belong to the accepted state, as its version does
 */
public record Register(Ballot accepted, Ballot promised, Bytes requests) {
    /** The dot of the tombstone that carries a promise for a key that was never written. */
    public static final Dot NEVER_WRITTEN = new Dot(0, 1);

    private static final Register NONE = new Register(Ballot.NONE, Ballot.NONE, Bytes.EMPTY);

    public Register {
        if (accepted.isAbove(promised)) {
            throw new IllegalArgumentException(
                    "the ballot " + accepted + " is accepted, and only " + promised + " promised");
        }
    }

    /** Returns the register of a state. A state without one has accepted and promised nothing. */
    public static Register of(VersionSet state) {
        return Objects.requireNonNullElse(state.register(), NONE);
    }

    /** Returns the state that a proposer asks the owners to accept. */
    public static VersionSet proposed(Ballot ballot, Version version, Bytes requests) {
        return alone(version).with(new Register(ballot, ballot, requests));
    }

    /** Returns the state after its owner has promised a ballot. */
    public static VersionSet promising(VersionSet state, Ballot ballot) {
        Register register = of(state);
        VersionSet carrier = state.isEmpty() ? alone(new Version(NEVER_WRITTEN, 0, Content.delete())) : state;
        return carrier.with(new Register(register.accepted, register.promised.max(ballot), register.requests));
    }

    /** Returns a state with nothing but this version. */
    public static VersionSet alone(Version version) {
        return new VersionSet(CausalContext.of(version.dot()), List.of(version));
    }

    /** Whether no proposal is known to be under way. */
    public boolean isAtRest() {
        return accepted.equals(promised);
    }

    /**
     * Joins two states of which at least one has a register. The one with the higher accepted ballot stays, with the
     * higher promise of the two. Versions from before the bucket was strong count until something is accepted.
     */
    static VersionSet merge(VersionSet one, VersionSet other) {
        Register first = of(one);
        Register second = of(other);
        Ballot promised = first.promised.max(second.promised);
        if (!first.accepted.equals(second.accepted)) {
            return promising(first.accepted.isAbove(second.accepted) ? one : other, promised);
        }
        // The requests differ only if a fault has altered them.
        Bytes requests = first.requests.compareTo(second.requests) >= 0 ? first.requests : second.requests;
        return one.with(null).merge(other.with(null)).with(new Register(first.accepted, promised, requests));
    }

    @Override
    public String toString() {
        return "Register[accepted=" + accepted + ", promised=" + promised + ", " + requests.size()
                + " bytes of requests]";
    }
}
