package dev.gramme.cli;

/** The exit statuses of the client commands. Each command's help lists the ones that it uses. */
public final class ExitStatus {
    public static final int OK = 0;
    public static final int NOT_FOUND = 1;
    /** Like {@link #NOT_FOUND}, this is an answer of the cluster and no failure. */
    public static final int CONDITION_FAILED = 1;

    public static final int USAGE = 2;
    public static final int SIBLINGS = 3;
    public static final int FAILED = 4;
    public static final int INDETERMINATE = 5;

    private ExitStatus() {}
}
