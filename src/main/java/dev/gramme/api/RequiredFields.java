package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quarkus.smallrye.openapi.OpenApiFilter;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Objects;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.jboss.jandex.AnnotationInstance;
import org.jboss.jandex.AnnotationTarget;
import org.jboss.jandex.ClassInfo;
import org.jboss.jandex.DotName;
import org.jboss.jandex.FieldInfo;
import org.jboss.jandex.IndexView;
import org.jspecify.annotations.Nullable;

/**
 * Marks the fields in the OpenAPI document that are always there, and those that may be null. Quarkus runs this filter
 * when it builds the program.
 */
@OpenApiFilter(stages = OpenApiFilter.RunStage.BUILD)
public final class RequiredFields implements OASFilter {
    private static final DotName SCHEMA =
            DotName.createSimple(org.eclipse.microprofile.openapi.annotations.media.Schema.class);
    private static final DotName NULLABLE = DotName.createSimple(Nullable.class);
    private static final DotName MAY_BE_LEFT_OUT = DotName.createSimple(JsonInclude.class);
    private static final DotName UNWRAPPED = DotName.createSimple(JsonUnwrapped.class);
    private static final DotName PROPERTY = DotName.createSimple(JsonProperty.class);

    private final IndexView records;

    public RequiredFields(IndexView records) {
        this.records = records;
    }

    @Override
    public void filterOpenAPI(OpenAPI document) {
        Map<String, Schema> schemas = document.getComponents().getSchemas();
        for (ClassInfo type : records.getKnownClasses()) {
            Schema schema = schemas.get(name(type, SCHEMA, "name", type.simpleName()));
            if (type.isRecord() && schema != null) {
                mark(schema, type);
            }
        }
    }

    private void mark(Schema schema, ClassInfo type) {
        for (FieldInfo field : type.fieldsInDeclarationOrder()) {
            if (Modifier.isStatic(field.flags())) {
                continue;
            }
            if (field.hasAnnotation(UNWRAPPED)) {
                mark(schema, records.getClassByName(field.type().name()));
                continue;
            }
            String name = name(field, PROPERTY, "value", field.name());
            boolean nullable = field.type().hasAnnotation(NULLABLE);
            boolean optional =
                    field.hasAnnotation(MAY_BE_LEFT_OUT) || (nullable && type.hasDeclaredAnnotation(MAY_BE_LEFT_OUT));
            if (!optional
                    && (schema.getRequired() == null || !schema.getRequired().contains(name))) {
                schema.addRequired(name);
            }
            if (nullable && !optional) {
                allowNull(schema, name);
            }
        }
    }

    /** Does nothing the second time, because Quarkus filters a document twice. */
    private static void allowNull(Schema schema, String name) {
        Schema value = Objects.requireNonNull(schema.getProperties().get(name));
        if (value.getType() != null && !value.getType().contains(Schema.SchemaType.NULL)) {
            value.addType(Schema.SchemaType.NULL);
        } else if (value.getRef() != null) {
            Schema none = OASFactory.createSchema().addType(Schema.SchemaType.NULL);
            schema.addProperty(name, OASFactory.createSchema().addOneOf(value).addOneOf(none));
        }
    }

    private static String name(AnnotationTarget target, DotName annotation, String member, String otherwise) {
        AnnotationInstance found = target.declaredAnnotation(annotation);
        return found == null || found.value(member) == null
                ? otherwise
                : found.value(member).asString();
    }
}
