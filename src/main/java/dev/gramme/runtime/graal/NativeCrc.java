package dev.gramme.runtime.graal;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import dev.gramme.model.version.FoldedCrc;

/** Turns on {@link FoldedCrc} in the native executable. A pure package can't ask where it runs. */
@TargetClass(FoldedCrc.class)
final class NativeCrc {
    private NativeCrc() {}

    @Substitute
    static boolean hasCrcInstruction() {
        return false;
    }
}
