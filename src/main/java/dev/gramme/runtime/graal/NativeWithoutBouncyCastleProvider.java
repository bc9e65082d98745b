package dev.gramme.runtime.graal;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import io.netty.handler.ssl.util.BouncyCastleUtil;

/**
 * Keeps Bouncy Castle's security provider, and so all its algorithms, out of the executable. Gramme uses the library
 * only to build certificates, but Netty loads the provider whenever it finds it.
 */
@TargetClass(BouncyCastleUtil.class)
final class NativeWithoutBouncyCastleProvider {
    private NativeWithoutBouncyCastleProvider() {}

    @Substitute
    private static void ensureLoaded() {}

    @Substitute
    public static boolean isBcProvAvailable() {
        return false;
    }

    @Substitute
    public static boolean isBcPkixAvailable() {
        return false;
    }

    @Substitute
    public static boolean isBcTlsAvailable() {
        return false;
    }
}
