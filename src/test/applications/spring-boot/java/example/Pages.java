package example;

import dev.gramme.client.Bucket;
import example.Application.Visit;
import jakarta.servlet.http.HttpSession;
import java.security.Principal;
import java.time.Instant;
import java.util.Collections;
import java.util.UUID;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Pages {
    record Offer(String product, UUID code) {}

    private final Bucket<Visit> visits;

    Pages(Bucket<Visit> visits) {
        this.visits = visits;
    }

    @GetMapping("/visit/{page}")
    String visit(@PathVariable String page, Principal user, HttpSession session) {
        visits.put(user.getName(), new Visit(page, Instant.parse("2026-02-02T10:00:00Z")));
        session.setAttribute(page, true);
        return user.getName() + Collections.list(session.getAttributeNames());
    }

    @GetMapping("/offer/{product}")
    @Cacheable("offers")
    public Offer offer(@PathVariable String product) {
        return new Offer(product, UUID.randomUUID());
    }
}
