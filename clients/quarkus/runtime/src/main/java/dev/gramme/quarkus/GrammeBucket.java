package dev.gramme.quarkus;

import dev.gramme.client.Bucket;
import jakarta.inject.Qualifier;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Injects a {@link Bucket} or a {@link ReactiveBucket}, and registers its value type for native images.
 *
 * <pre>{@code @GrammeBucket("carts") Bucket<Cart> carts;}</pre>
 */
@Qualifier
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER, ElementType.METHOD})
public @interface GrammeBucket {
    /** The name of the bucket. */
    String value();

    /** The name of the client, as in {@link GrammeClientName}. */
    String client() default GrammeClientName.DEFAULT;
}
