package dev.gramme.client;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Finds out whether the application has OpenTelemetry, without loading anything that needs it. */
final class Tracing {
    static final CallListener NONE = (operation, bucket) -> failure -> {};

    /** As a constant, this keeps the unresolved classes out of a native image. */
    private static final boolean HAS_API =
            exists("io.opentelemetry.api.GlobalOpenTelemetry", Tracing.class.getClassLoader());

    private Tracing() {}

    static CallListener ifAvailable() {
        if (HAS_API) {
            readOpenTelemetry();
            return OpenTelemetrySpans.create(
                    exists("io.opentelemetry.javaagent.OpenTelemetryAgent", ClassLoader.getSystemClassLoader())
                            || Boolean.getBoolean("otel.java.global-autoconfigure.enabled")
                            || Boolean.parseBoolean(System.getenv("OTEL_JAVA_GLOBAL_AUTOCONFIGURE_ENABLED")));
        }
        return NONE;
    }

    /** Returns an executor whose tasks run with this thread's current span, if there is one. */
    static Executor inCurrentContext(Executor executor) {
        return HAS_API ? OpenTelemetrySpans.inCurrentContext(executor) : executor;
    }

    /** The client may be a module while OpenTelemetry is on the class path, which modules don't read by default. */
    private static void readOpenTelemetry() {
        ClassLoader loader = Tracing.class.getClassLoader();
        if (Tracing.class.getModule().isNamed() && loader != null) {
            Tracing.class.getModule().addReads(loader.getUnnamedModule());
        }
    }

    private static boolean exists(String name, @Nullable ClassLoader loader) {
        try {
            Class.forName(name, false, loader);
            return true;
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }
}
