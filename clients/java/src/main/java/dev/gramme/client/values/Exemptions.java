package dev.gramme.client.values;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the fields that need not come back, because the application has said how or whether to store them. */
public final class Exemptions {
    /** By simple name, which Jackson 2 and 3 share. */
    private static final Set<String> ANNOTATIONS = Set.of(
            "JacksonInject",
            "JsonBackReference",
            "JsonFilter",
            "JsonFormat",
            "JsonIdentityReference",
            "JsonIncludeProperties",
            "JsonRawValue",
            "JsonSerialize",
            "JsonView",
            "Transient");

    private static final Set<String> HIDING = Set.of("JsonIgnore", "JsonIgnoreType");

    private final ValueMapper mapper;
    private final Map<Class<?>, List<Field>> compared = new ConcurrentHashMap<>();
    private final Map<Class<?>, List<Field>> hidden = new ConcurrentHashMap<>();

    public Exemptions(ValueMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns the fields that are not exempt. */
    public List<Field> comparedFields(Class<?> type) {
        return compared.computeIfAbsent(
                type,
                first -> Fields.of(type).stream()
                        .filter(field -> !isExempt(type, field))
                        .toList());
    }

    /** Returns the fields that the application keeps out of its JSON, and which may therefore hold secrets. */
    public List<Field> hiddenFields(Class<?> type) {
        return hidden.computeIfAbsent(
                type,
                first -> Fields.of(type).stream()
                        .filter(field -> isHidden(type, field))
                        .toList());
    }

    private boolean isHidden(Class<?> type, Field field) {
        return Modifier.isTransient(field.getModifiers())
                || field.getType().isAnnotationPresent(JsonIgnoreType.class)
                || places(type, field).anyMatch(place -> hides(place, field.getName()));
    }

    private boolean isExempt(Class<?> type, Field field) {
        return isHidden(type, field)
                || field.isSynthetic()
                || field.getName().endsWith("$delegate") // Kotlin's lazy properties
                || places(type, field).anyMatch(Exemptions::exempts);
    }

    private Stream<AnnotatedElement> places(Class<?> type, Field field) {
        return annotatedTypes(type).flatMap(each -> declarations(each, field.getName()));
    }

    private Stream<Class<?>> annotatedTypes(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        Stream<Class<?>> own = Stream.concat(Stream.of(type), Stream.ofNullable(mapper.mixIn(type)));
        return Stream.concat(own, parents.flatMap(this::annotatedTypes));
    }

    private static List<AnnotatedElement> members(Class<?> type, String field) {
        Pattern accessor = Pattern.compile("(?i)(get|is|set)?" + Pattern.quote(field));
        List<AnnotatedElement> members = new ArrayList<>();
        Stream.of(type.getDeclaredFields())
                .filter(each -> each.getName().equals(field))
                .forEach(members::add);
        Stream.of(type.getDeclaredMethods())
                .filter(each -> accessor.matcher(each.getName()).matches())
                .forEach(members::add);
        return members;
    }

    private static Stream<AnnotatedElement> declarations(Class<?> type, String field) {
        return Stream.concat(Stream.of(type), members(type, field).stream());
    }

    private static boolean hides(AnnotatedElement place, String field) {
        return Stream.of(place.getAnnotations()).anyMatch(annotation -> {
            if (annotation instanceof JsonProperty property) {
                return property.access() == JsonProperty.Access.WRITE_ONLY;
            }
            if (annotation instanceof JsonIgnoreProperties ignored) {
                return Stream.of(ignored.value())
                        .anyMatch(name -> !(place instanceof Class)
                                || name.equals(field)
                                || name.replace("_", "").equalsIgnoreCase(field));
            }
            return HIDING.contains(annotation.annotationType().getSimpleName());
        });
    }

    private static boolean exempts(AnnotatedElement place) {
        return Stream.of(place.getAnnotations()).anyMatch(annotation -> {
            if (annotation instanceof JsonProperty property) {
                return property.access() == JsonProperty.Access.READ_ONLY;
            }
            Class<?> type = annotation.annotationType();
            return ANNOTATIONS.contains(type.getSimpleName())
                    || type.isAnnotationPresent(JacksonAnnotationsInside.class);
        });
    }
}
