package dev.gramme.model.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Random;
import org.junit.jupiter.api.Test;

class Md5Test {
    @Test
    void a_token_is_the_platforms_md5_for_keys_of_every_length() {
        Random random = new Random(1);
        for (int length = 0; length <= 4_200; length++) {
            byte[] name = new byte[length];
            random.nextBytes(name);
            MessageDigest md5 = Hashes.digest("MD5");
            md5.update("bücket\0".getBytes(StandardCharsets.UTF_8));
            ByteBuffer digest = ByteBuffer.wrap(md5.digest(name));

            assertThat(Token.of("bücket", Bytes.of(name))).isEqualTo(new Token(digest.getLong(), digest.getLong()));
        }
    }
}
