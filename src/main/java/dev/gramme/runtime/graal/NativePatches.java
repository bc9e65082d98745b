package dev.gramme.runtime.graal;

import dev.gramme.runtime.metrics.NodeMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Decides during a native build which patches apply, and reports them at run time. No patch depends on a patch release
 * of GraalVM, so a release of Gramme can always take the latest security update.
 */
public final class NativePatches {
    static final String GC_POLICY = "gc-policy";
    static final String CODE_LAYOUT = "code-layout";
    private static final List<String> ALL = List.of("crc", "tls-client", GC_POLICY, CODE_LAYOUT);

    /** Includes later patch releases, because a missing member fails the build, and no result can change. */
    private static final Pattern WITH_KNOWN_INTERNALS = Pattern.compile("25\\.0\\.\\d.*");

    private static final Build BUILD = thisBuild();

    private record Build(String graalVm, List<String> patches) {}

    private NativePatches() {}

    private static Build thisBuild() {
        if (property("org.graalvm.nativeimage.imagecode").isEmpty()) {
            return new Build("", List.of());
        }
        String version = property("org.graalvm.version");
        boolean isWanted = property("native.short-pauses").equals("true");
        List<String> patches = supportedBy(isWanted ? version : "");
        if (isWanted && !patches.equals(ALL)) {
            System.err.println("Warning: this GraalVM (" + version + ") gets only the patches " + patches + " of " + ALL
                    + ", so Gramme will be slower. docs/operate/deployment.md names the supported versions.");
        }
        return new Build(version, patches);
    }

    private static String property(String name) {
        return System.getProperty(name, "");
    }

    static List<String> supportedBy(String version) {
        List<String> patches = new ArrayList<>(ALL);
        if (!WITH_KNOWN_INTERNALS.matcher(version).matches()) {
            patches.removeAll(List.of(GC_POLICY, CODE_LAYOUT));
        }
        return List.copyOf(patches);
    }

    static boolean isActive(String patch) {
        return BUILD.patches.contains(patch);
    }

    /** Returns the patches that this native executable lacks; none on the JVM. A release must have all. */
    public static List<String> missing() {
        return BUILD.patches.isEmpty()
                ? List.of()
                : ALL.stream().filter(patch -> !isActive(patch)).toList();
    }

    public static void report(NodeMetrics metrics) {
        for (String patch : ALL) {
            metrics.gauge(
                    "gramme.native.patch",
                    "1 if this executable was built with the patch, else 0",
                    () -> isActive(patch) ? 1 : 0,
                    "patch",
                    patch,
                    "graalvm",
                    BUILD.graalVm);
        }
        if (!BUILD.patches.isEmpty()) {
            Logger.getLogger("gramme")
                    .infof(
                            "built with GraalVM %s for Java %s, and the patches %s",
                            BUILD.graalVm, property("java.version"), BUILD.patches);
        }
    }
}
