package dev.gramme.runtime.graal;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.graalvm.nativeimage.hosted.Feature;

/**
 * Puts the methods that requests run next to each other in the native executable. GraalVM sorts methods by name, which
 * scatters them over a thousand pages, more than the CPU's instruction TLB covers. {@code src/build/hot-methods.sh}
 * records their symbols from a profile. An outdated list costs only speed.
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
                        return result instanceof List<?> methods ? hotFirst(methods, symbol) : result;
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

    private static List<Object> hotFirst(List<?> methods, Method symbol)
            throws IOException, ReflectiveOperationException {
        Set<String> recorded;
        try (InputStream list = Objects.requireNonNull(NativeCodeLayout.class.getResourceAsStream("hot-methods.txt"))) {
            recorded = new String(list.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .collect(Collectors.toSet());
        }
        List<Object> hot = new ArrayList<>();
        List<Object> cold = new ArrayList<>();
        for (Object method : methods) {
            (recorded.contains((String) symbol.invoke(method)) ? hot : cold).add(method);
        }
        System.out.println("The code begins with " + hot.size() + " of " + recorded.size() + " recorded methods.");
        hot.addAll(cold);
        return hot;
    }
}
