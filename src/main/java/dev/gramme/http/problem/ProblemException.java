package dev.gramme.http.problem;

/**
 * Ends a request with a {@link Problem}. It has no stack trace, because the fault is the client's and not the code's.
 */
public final class ProblemException extends RuntimeException {
    private final transient Problem problem;

    ProblemException(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }
}
