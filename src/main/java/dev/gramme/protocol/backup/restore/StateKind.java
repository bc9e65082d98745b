package dev.gramme.protocol.backup.restore;

import dev.gramme.protocol.message.Message;

/** All that a {@link RestorePlan} must know of a state. A backup's index has it, so planning reads no values. */
public record StateKind(String bucket, boolean isRecord, Holds holds) {
    /** Backups store the ordinals. */
    public enum Holds {
        /**
         * Only tombstones, or no version at all. A bucket with nothing else may be left out if its policy conflicts.
         */
        NO_VALUE,
        VALUE,
        /**
         * A value with a register, so from a strong bucket. The bucket may have become strong only while the backup
         * ran, and then the manifest does not say so. The restore must make it strong all the same.
         */
        STRONG_VALUE,
        /** The key is not {@linkplain BackupContents#isOfClient a client's}, so no bucket is set up for it. */
        INTERNAL
    }

    public static StateKind of(Message.KeyState keyState) {
        return new StateKind(keyState.key().bucket(), keyState.key().isRecord(), holds(keyState));
    }

    private static Holds holds(Message.KeyState keyState) {
        if (!BackupContents.isOfClient(keyState.key())) {
            return Holds.INTERNAL;
        }
        if (keyState.state().values().isEmpty()) {
            return Holds.NO_VALUE;
        }
        return keyState.state().register() == null ? Holds.VALUE : Holds.STRONG_VALUE;
    }

    /** Whether the state has a value that a client wrote. */
    public boolean hasValue() {
        return holds == Holds.VALUE || holds == Holds.STRONG_VALUE;
    }
}
