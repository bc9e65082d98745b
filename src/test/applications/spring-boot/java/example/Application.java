package example;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import java.time.Instant;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;

/** The example of docs/develop/spring-boot.md, behind the login form of Spring Security. */
@EnableCaching
@SpringBootApplication
public class Application {
    record Visit(@JsonProperty("page_url") String page, Instant at) {}

    @Bean
    Bucket<Visit> visits(Gramme gramme) {
        return gramme.bucket("visits", Visit.class);
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }
}
