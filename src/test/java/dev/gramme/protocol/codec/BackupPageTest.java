package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import dev.gramme.testing.generators.CausalHistory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class BackupPageTest {
    private static final int RECORDS = 12;

    @Test
    void a_decoded_page_equals_the_original() {
        BackupPage page = page(true);
        assertEquals(page, BackupPage.decode(page.encode()));
        BackupPage last = new BackupPage(true, List.of(), true);
        assertEquals(last, BackupPage.decode(last.encode()));
    }

    @Test
    void a_page_of_digests_contains_no_states() {
        List<Message.KeyState> digests = new ArrayList<>();
        for (Message.KeyState each : page(true).keyStates()) {
            digests.add(new Message.KeyState(each.key(), each.digest(), VersionSet.EMPTY));
        }
        BackupPage page = new BackupPage(false, digests, false);
        assertEquals(page, BackupPage.decode(page.encode()));
    }

    @Test
    void changed_bytes_and_a_missing_end_are_detected() {
        byte[] bytes = page(true).encode();
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 0x10;
            assertThrows(MalformedException.class, () -> BackupPage.decode(changed));
            byte[] cut = Arrays.copyOf(bytes, i);
            assertThrows(MalformedException.class, () -> BackupPage.decode(cut));
        }
    }

    @Test
    void errors_name_the_number_of_the_record() {
        List<Message.KeyState> records = new ArrayList<>(page(true).keyStates());
        records.add(records.get(1));
        byte[] unordered = new BackupPage(true, records, true).encode();
        String told = assertThrows(MalformedException.class, () -> BackupPage.decode(unordered))
                .getMessage();
        assertTrue(told.startsWith("record " + (RECORDS + 1) + " of " + (RECORDS + 1) + ":"), told);
        Key key = Key.of("b", "k");
        byte[] nothing = new BackupPage(true, List.of(new Message.KeyState(key, 1, VersionSet.EMPTY)), true).encode();
        told = assertThrows(MalformedException.class, () -> BackupPage.decode(nothing))
                .getMessage();
        assertTrue(told.startsWith("record 1 of 1:") && told.contains("is empty"), told);
    }

    @Test
    void only_a_page_that_the_previous_release_would_misread_has_the_new_format() {
        assertEquals(6, page(true).encode()[0]);

        Message.KeyState lock = new Message.KeyState(Key.of("b", "k").conditionLock(), 1, VersionSet.EMPTY);
        BackupPage page = new BackupPage(false, List.of(lock), true);
        assertEquals(7, page.encode()[0]);
        assertEquals(page, BackupPage.decode(page.encode()));
    }

    @Test
    void an_unknown_format_is_reported() {
        byte[] bytes = page(true).encode();
        bytes[0] = BackupPage.FORMAT + 1;
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - 4);
        for (int i = 0; i < 4; i++) {
            bytes[bytes.length - 4 + i] = (byte) (crc.getValue() >>> 24 - 8 * i);
        }
        String told = assertThrows(MalformedException.class, () -> BackupPage.decode(bytes))
                .getMessage();
        assertTrue(told.contains("format " + (BackupPage.FORMAT + 1)), told);
    }

    private static BackupPage page(boolean complete) {
        CausalHistory history = new CausalHistory(7, 3, CausalHistory.AfterForgetting.RENEW_ACTOR);
        for (int i = 0; i < 200; i++) {
            history.step();
        }
        List<VersionSet> states =
                history.allStates().stream().filter(state -> !state.isEmpty()).toList();
        TreeMap<Key, VersionSet> sorted = new TreeMap<>();
        for (int i = 0; i < RECORDS; i++) {
            sorted.put(Key.of("b", "k" + i), states.get(states.size() - 1 - i));
        }
        List<Message.KeyState> records = new ArrayList<>();
        sorted.forEach((key, state) -> records.add(new Message.KeyState(key, StateDigest.of(state), state)));
        return new BackupPage(true, records, complete);
    }
}
