package dev.gramme.cli;

/** The exit statuses of the client commands. Each command's help lists the ones that it uses. */
public final class ExitStatus {
    public static final int OK = 0;

    // Status 1 means that the command has worked, but the answer is negative, as with grep. It has a name for each use.

    /** The key, bucket or table does not exist. */
    public static final int NOT_FOUND = 1;
    /** The condition of a write does not hold. */
    public static final int CONDITION_FAILED = 1;
    /** A check has found something wrong, such as a member that is down or a damaged file. */
    public static final int PROBLEM_FOUND = 1;
    /** The user did not confirm an operation, or it ended before it was complete. */
    public static final int NOT_COMPLETED = 1;

    /** The arguments are invalid. */
    public static final int USAGE = 2;
    /** The key has several concurrent versions. */
    public static final int SIBLINGS = 3;
    /** The command has failed. For a single write, this means that no node has applied it. */
    public static final int FAILED = 4;
    /** A write was not acknowledged, but may have been applied. */
    public static final int INDETERMINATE = 5;

    private ExitStatus() {}
}
