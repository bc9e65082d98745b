package example;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import java.time.Instant;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** The example of docs/spring-boot.md. It stores a value, reads it, and prints it with Spring's Jackson 3. */
@SpringBootApplication
public class Application {
    record Visit(@JsonProperty("page_url") String page, Instant at) {}

    @Bean
    Gramme gramme(@Value("${gramme.urls}") String[] urls) {
        return Gramme.connect(urls);
    }

    @Bean
    Bucket<Visit> visits(Gramme gramme) {
        gramme.ensure("visits", Map.of("conflictPolicy", "last-write-wins"));
        return gramme.bucket("visits", Visit.class);
    }

    @Bean
    CommandLineRunner visit(Bucket<Visit> visits, tools.jackson.databind.ObjectMapper jackson3) {
        return arguments -> {
            visits.put("ann", new Visit("/tea", Instant.parse("2026-02-02T10:00:00Z")));
            System.out.println(jackson3.writeValueAsString(visits.get("ann").orElseThrow()));
        };
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }
}
