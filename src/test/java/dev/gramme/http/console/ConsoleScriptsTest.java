package dev.gramme.http.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.testing.JavaScript;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the console's functions that need no page in Node.js. */
@Tag("slow")
class ConsoleScriptsTest {
    private static final Path CONSOLE = Path.of("src/main/resources/META-INF/resources/console");
    private static final List<String> FILES = List.of(
            "availability.js",
            "diff.js",
            "format.js",
            "json.js",
            "merge.js",
            "history/measures.js",
            "history/timeline.js",
            "tables/attributes.js");
    private static final String IMPORTS = """
            import { deepEqual, equal, throws } from 'node:assert/strict';
            import { fromText, plain, toText, typeOf } from './tables/attributes.js';
            import { availabilityOf, membersUp } from './availability.js';
            import { withLineEndsOf } from './diff.js';
            import { merged } from './merge.js';
            import { fittingMinutes, timelineOf } from './history/timeline.js';
            const merge = (...texts) => merged(texts)?.replace(/\\n *|(?<=":) /g, '');
            """;

    @TempDir
    private Path directory;

    private void assertPasses(String script) throws IOException, InterruptedException {
        Prerequisites.requirePrograms("node");
        for (String file : FILES) {
            Files.createDirectories(directory.resolve(file).getParent());
            Files.copy(CONSOLE.resolve(file), directory.resolve(file));
        }
        Files.writeString(directory.resolve("package.json"), "{\"type\":\"module\"}");
        Files.writeString(directory.resolve("test.js"), IMPORTS + script);
        JavaScript.ProgramResult result = JavaScript.run(directory, List.of("node", "test.js"));
        assertThat(result.status()).as(result.printed()).isZero();
    }

    @Test
    void keys_are_served_while_each_partition_has_a_majority_of_its_owners() throws Exception {
        assertPasses("""
                const ring = [['a', 'b', 'c'], ['c', 'd', 'e']];
                const members = (down, full = '') => [...'abcde'].map((id) =>
                  ({ id, inRing: true, liveness: down.includes(id) ? 'down' : 'up', writable: !full.includes(id) }));
                const headline = (all, rings = [ring], findings) => availabilityOf(all, rings, findings).headline;
                equal(headline(members('c')), 'All keys are served');
                equal(headline(members('ae')), 'All keys are served');
                equal(headline(members('ab')), 'Some keys lack a majority');
                equal(headline(members('ae'), [ring, [['a', 'b', 'e'], ring[1]]]), 'Some keys lack a majority');
                equal(headline(members('abc')), "Some keys can't be read");
                equal(headline(members('abde')), 'Keys are not served');
                equal(headline(members('a', 'b')), 'Some writes are refused');
                equal(headline(members(''), [ring], [{ rule: 'data-lost' }]), 'Some data is lost');
                equal(headline(members('bcde'), [[['a']]]), 'All keys are served');
                equal(headline(members(''), [[]]), 'No keys are served yet');
                equal(membersUp(members('ae')), '3 of 5 members are up; a and e are not.');
                """);
    }

    @Test
    void the_axis_spans_the_period_and_a_young_cluster_starts_with_a_short_one() throws Exception {
        assertPasses("""
                const aged = (seconds) => ({ nowSeconds: 10000, stepSeconds: 10, events: [], silentNodes: [],
                  nodes: [{ node: 'a', times: [10000 - seconds], values: {} }, { node: 'b', times: [], values: {} }] });
                equal(timelineOf(aged(60), 3600).from, 6400);
                deepEqual([60, 400, 5000].map((age) => fittingMinutes(aged(age), [5, 15, 60])), [5, 15, 60]);
                """);
    }

    @Test
    void a_proposal_has_the_fields_and_elements_of_all_siblings_as_they_are_written() throws Exception {
        assertPasses("""
                equal(merge('{"items":["tea"],"at":1769860800000000}', '{"items":["milk"],"at":1769860800000000}'),
                  '{"items":["tea","milk"],"at":1769860800000000}');
                equal(merge('{"a":1234567890.123456789,"b":1.50}', '{"c":1e999,"d":-0,"e":"\\\\u00e9"}'),
                  '{"a":1234567890.123456789,"b":1.50,"c":1e999,"d":-0,"e":"\\\\u00e9"}');
                equal(merge('{"b":{"x":1},"2":[],"__proto__":1}', '{"1":{},"b":{"x":",","y":"]"}}'),
                  '{"b":{"x":",","y":"]"},"2":[],"__proto__":1,"1":{}}');
                """);
    }

    @Test
    void a_proposal_joins_equal_elements_and_keeps_repeated_ones() throws Exception {
        assertPasses("""
                equal(merge('[10,0,{"a":1,"b":2},"a"]', '[1.0E+1,-0.0,{"b":2.0,"a":1},"\\\\u0061","10",-10]'),
                  '[10,0,{"a":1,"b":2},"a","10",-10]');
                equal(merge('[9007199254740992]', '[9007199254740993]'), '[9007199254740992,9007199254740993]');
                equal(merge('["tea"]', '["tea","tea"]', '["tea","milk"]'), '["tea","tea","milk"]');
                """);
    }

    @Test
    void there_is_no_proposal_that_would_lack_a_sibling() throws Exception {
        assertPasses("""
                for (const other of ['note', '', '7', '[1]', '{"a":1,"a":2}']) equal(merge(other, '{"b":1}'), undefined);
                """);
    }

    @Test
    void each_type_of_attribute_is_decoded_and_edited_without_loss() throws Exception {
        assertPasses("""
                const n = '12345678901234567890.123456789';
                const L = [{S:' a '}, {N:n}, {B:'/w=='}, {BOOL:false}, {NULL:true}, {M:{N:{NS:[n]}}}, {SS:['1']}, {BS:['AA==']}];
                for (const value of [...L, {L}]) deepEqual(fromText('a', typeOf(value), toText(value)), value);
                equal(plain({L}), `[" a ",${n},"/w==",false,null,{"N":[${n}]},["1"],["AA=="]]`);
                throws(() => fromText('a', 'NS', `[${n}]`), /attribute a is not a valid number set/);
                throws(() => fromText('a', 'N', '1,5'), /attribute a is not a valid number/);
                throws(() => fromText('a', 'M', '{"city":"Rome"}'), /attribute a is not a valid map/);
                """);
    }

    @Test
    void an_edited_text_keeps_its_line_ends() throws Exception {
        assertPasses("""
                for (const text of ['', 'a', 'a\\r\\nb\\r\\n', 'a\\rb', 'a\\r\\na\\na\\r\\r\\n\\nb'])
                  equal(withLineEndsOf(text, text.replace(/\\r\\n?/g, '\\n')), text);
                equal(withLineEndsOf('a\\r\\nb\\nc', 'new\\na\\nb\\nc\\nd'), 'new\\r\\na\\r\\nb\\nc\\r\\nd');
                equal(withLineEndsOf('a', 'a\\nb'), 'a\\nb');
                """);
    }
}
