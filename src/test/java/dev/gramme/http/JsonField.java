package dev.gramme.http;

import io.vertx.core.json.jackson.DatabindCodec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.hamcrest.FeatureMatcher;
import org.hamcrest.Matcher;

/** Matches a field of a JSON body. REST Assured's own paths compile a Groovy script each, which is much slower. */
public final class JsonField extends FeatureMatcher<String, Object> {
    private final String path;

    private JsonField(String path, Matcher<Object> expected) {
        super(expected, path, path);
        this.path = path;
    }

    /** @param path such as {@code members[0].id}, or {@code members.id} for a list with the id of each */
    @SuppressWarnings("unchecked")
    public static JsonField field(String path, Matcher<?> expected) {
        return new JsonField(path, (Matcher<Object>) expected);
    }

    @Override
    protected Object featureValueOf(String body) {
        try {
            Object value = DatabindCodec.mapper().readValue(body, Object.class);
            for (String step : path.split("[.\\[\\]]+")) {
                value = child(value, step);
            }
            return value;
        } catch (IOException malformed) {
            throw new AssertionError("not JSON: " + body, malformed);
        }
    }

    private static Object child(Object parent, String step) {
        if (parent instanceof List<?> list) {
            return step.matches("\\d+")
                    ? list.get(Integer.parseInt(step))
                    : list.stream().map(each -> child(each, step)).toList();
        }
        return parent instanceof Map<?, ?> fields ? fields.get(step) : null;
    }
}
