package dev.gramme.runtime.graal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.graalvm.nativeimage.hosted.Feature;

/**
 * Puts the {@link HotMethods} next to each other in the native executable. GraalVM sorts methods by name, which
 * scatters the megabyte of code that requests run over a thousand pages, more than the CPU's instruction TLB covers.
 *
 * <p>GraalVM Community and Mandrel have no option for this, so this class wraps the builder's own
 * {@code CodeSectionLayouter}. It runs only during the build, and changes nothing but the order.
 */
public final class NativeCodeLayout implements Feature {
    private static final String BUILDER = "com.oracle.svm.hosted.";

    @Override
    public boolean isInConfiguration(IsInConfigurationAccess access) {
        return NativePatches.isActive(NativePatches.CODE_LAYOUT);
    }

    /** GraalVM's own features come first, so its layouter is registered by now. */
    @Override
    public void beforeCompilation(BeforeCompilationAccess access) {
        try {
            Class<?> type = access.findClassByName(BUILDER + "code.CodeSectionLayouter");
            Method symbol =
                    access.findClassByName(BUILDER + "meta.HostedMethod").getMethod("getUniqueShortName");
            Map<Class<?>, Object> singletons = singletons(access);
            Object byName = Objects.requireNonNull(singletons.get(type));
            singletons.put(
                    type,
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, called, arguments) -> {
                        Object result = called.invoke(byName, arguments);
                        return result instanceof List<?> methods ? hottestFirst(methods, symbol) : result;
                    }));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this GraalVM lays out its code in another way: see NativePatches", e);
        }
    }

    /** {@code ImageSingletons} refuses to replace an object. */
    @SuppressWarnings("unchecked")
    private static Map<Class<?>, Object> singletons(FeatureAccess access) throws ReflectiveOperationException {
        Class<?> registry = access.findClassByName(BUILDER + "ImageSingletonsSupportImpl$HostedManagement");
        Field objects = registry.getDeclaredField("configObjects");
        objects.setAccessible(true);
        return (Map<Class<?>, Object>) objects.get(registry.getMethod("get").invoke(null));
    }

    private static List<Object> hottestFirst(List<?> methods, Method symbol) throws ReflectiveOperationException {
        HotMethods hot = HotMethods.recorded();
        IdentityHashMap<Object, HotMethods.Heat> heat = new IdentityHashMap<>();
        for (Object method : methods) {
            heat.put(method, hot.heatOf((String) symbol.invoke(method)));
        }
        List<Object> ordered = new ArrayList<>(methods);
        ordered.sort(Comparator.comparing(heat::get));
        return ordered;
    }
}
