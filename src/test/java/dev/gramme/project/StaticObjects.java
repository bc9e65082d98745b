package dev.gramme.project;

import io.netty.buffer.ByteBuf;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/**
 * Finds objects in static fields, and in the objects behind them, that a native image can't keep. An image stores
 * static objects as they are when it is built. A buffer's memory, a thread, a socket or an open file would not exist at
 * run time, and a random source would give every process the same numbers.
 */
final class StaticObjects {
    private record Found(String path, Object object) {}

    private final String root;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Found> open = new ArrayDeque<>();
    private final List<String> unfit = new ArrayList<>();

    /** @param root the search enters objects of classes below this package, besides arrays and collections */
    StaticObjects(String root) {
        this.root = root;
    }

    /** Initialises the class, and returns one line for each object that a native image can't keep. */
    List<String> unfitIn(Class<?> type) throws IllegalAccessException {
        unfit.clear();
        for (Field field : type.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                add(type.getName() + "." + field.getName(), read(field, null));
            }
        }
        while (!open.isEmpty()) {
            Found next = open.removeFirst();
            if (isUnfit(next.object())) {
                unfit.add(next.path() + " is a " + next.object().getClass().getName());
            } else {
                lookInto(next);
            }
        }
        return List.copyOf(unfit);
    }

    private static boolean isUnfit(Object object) {
        return object instanceof Buffer
                || object instanceof ByteBuf
                || object instanceof ByteBuffer buffer && buffer.isDirect()
                || object instanceof Thread
                || object instanceof Executor
                || object instanceof Timer
                || object instanceof Vertx
                || object instanceof RandomGenerator
                || object instanceof FileDescriptor
                || object instanceof Closeable;
    }

    private void lookInto(Found found) throws IllegalAccessException {
        Object object = found.object();
        switch (object) {
            case Object[] array -> {
                for (int i = 0; i < Array.getLength(array); i++) {
                    add(found.path() + "[" + i + "]", array[i]);
                }
            }
            case Collection<?> collection -> collection.forEach(element -> add(found.path() + "[]", element));
            case Map<?, ?> map ->
                map.forEach((key, value) -> {
                    add(found.path() + "{key}", key);
                    add(found.path() + "{" + key + "}", value);
                });
            case Optional<?> optional -> optional.ifPresent(value -> add(found.path(), value));
            case AtomicReference<?> reference -> add(found.path(), reference.get());
            default -> lookIntoFields(found);
        }
    }

    /** Enters the program's own objects, including lambdas with their captured values. */
    private void lookIntoFields(Found found) throws IllegalAccessException {
        for (Class<?> type = found.object().getClass();
                type != null && type.getName().startsWith(root);
                type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    add(found.path() + "." + field.getName(), read(field, found.object()));
                }
            }
        }
    }

    private void add(String path, Object object) {
        if (object != null && seen.add(object)) {
            open.addLast(new Found(path, object));
        }
    }

    private static Object read(Field field, Object owner) throws IllegalAccessException {
        AccessibleObject.setAccessible(new AccessibleObject[] {field}, true);
        return field.get(owner);
    }
}
