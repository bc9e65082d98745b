package dev.gramme.runtime.follow;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Answers with the objects that a test has given it, by the last part of their path, and refuses all others. */
final class FakeApiServer implements KubernetesApi {
    /** The method, the object and the body of each request. */
    final List<String> requests = new ArrayList<>();

    boolean isDown;
    private final Map<String, Answer> answers = new HashMap<>();

    /** @param json with single quotes in place of double ones */
    void answer(String name, int status, String json) {
        answers.put(name, Answer.of(status, json.replace('\'', '"')));
    }

    @Override
    public Answer send(String method, String path, String json, Duration timeout) throws IOException {
        String name = path.substring(path.lastIndexOf('/') + 1);
        requests.add((method + " " + name + " " + json).strip());
        if (isDown) {
            throw new IOException("the API server does not answer");
        }
        return answers.getOrDefault(name, Answer.of(403, "{}"));
    }
}
