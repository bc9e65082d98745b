package dev.gramme.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.session.MapSession;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;

/** One request's copy of a session, which knows what the request has changed. Not thread-safe. */
public final class GrammeSession implements Session {
    private final MapSession state;
    private final SaveMode saveMode;
    private final Consumer<GrammeSession> afterChange;
    /** The request may change these in place, also after a save. */
    private final Set<String> readAttributes = new HashSet<>();

    private final Set<String> changedAttributes = new HashSet<>();
    private @Nullable Saved saved;

    /** The session as it was read or last saved. Its document is kept at least until {@code keptUntil}. */
    record Saved(String id, Instant accessed, Duration maxInactive, Instant keptUntil) {}

    GrammeSession(MapSession state, SaveMode saveMode, Consumer<GrammeSession> afterChange) {
        this.saveMode = saveMode;
        this.afterChange = afterChange;
        this.state = state;
    }

    /** Returns null for a new session. */
    @Nullable
    Saved saved() {
        return saved;
    }

    void markSaved(Instant keptUntil) {
        saved = new Saved(getId(), getLastAccessedTime(), getMaxInactiveInterval(), keptUntil);
        changedAttributes.clear();
    }

    Set<String> changedAttributes() {
        Set<String> all = new HashSet<>(changedAttributes);
        all.addAll(saveMode == SaveMode.ALWAYS ? getAttributeNames() : readAttributes);
        return all;
    }

    @Override
    public String getId() {
        return state.getId();
    }

    @Override
    public String changeSessionId() {
        return state.changeSessionId();
    }

    @Override
    public Set<String> getAttributeNames() {
        return state.getAttributeNames();
    }

    @Override
    public Instant getCreationTime() {
        return state.getCreationTime();
    }

    @Override
    public Instant getLastAccessedTime() {
        return state.getLastAccessedTime();
    }

    @Override
    public Duration getMaxInactiveInterval() {
        return state.getMaxInactiveInterval();
    }

    @Override
    public boolean isExpired() {
        return state.isExpired();
    }

    @Override
    public <T> @Nullable T getAttribute(String name) {
        T value = state.getAttribute(name);
        if (value != null && saveMode == SaveMode.ON_GET_ATTRIBUTE) {
            readAttributes.add(name);
        }
        return value;
    }

    @Override
    public void setAttribute(String name, @Nullable Object value) {
        if (value == null) {
            state.removeAttribute(name);
        } else {
            state.setAttribute(name, value);
        }
        changedAttributes.add(name);
        afterChange.accept(this);
    }

    @Override
    public void removeAttribute(String name) {
        setAttribute(name, null);
    }

    @Override
    public void setLastAccessedTime(Instant time) {
        state.setLastAccessedTime(time);
        afterChange.accept(this);
    }

    @Override
    public void setMaxInactiveInterval(Duration interval) {
        state.setMaxInactiveInterval(interval);
        afterChange.accept(this);
    }
}
