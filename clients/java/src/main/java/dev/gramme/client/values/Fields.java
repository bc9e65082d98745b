package dev.gramme.client.values;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Reaches the state of the application's objects, whether or not they have getters and setters. */
public final class Fields {
    private static final ClassValue<List<Field>> OF_CLASS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                    .flatMap(each -> Stream.of(each.getDeclaredFields()))
                    .filter(field -> !Modifier.isStatic(field.getModifiers())
                            && !field.getName().startsWith("$$"))
                    .sorted(Comparator.comparing(Field::getName))
                    .toList();
        }
    };

    private Fields() {}

    /** Returns all instance fields, sorted by name, except those that tools such as Hibernate weave into a class. */
    public static List<Field> of(Class<?> type) {
        return OF_CLASS.get(type);
    }

    public static boolean isOfJdk(Class<?> type) {
        String name = type.getName();
        return name.startsWith("java.")
                || name.startsWith("sun.")
                || name.startsWith("jdk.")
                || name.startsWith("com.sun.");
    }

    /** Makes a member accessible if its module allows that. Otherwise its use throws an IllegalAccessException. */
    public static <M extends AccessibleObject> M opened(M member) {
        member.trySetAccessible();
        return member;
    }
}
