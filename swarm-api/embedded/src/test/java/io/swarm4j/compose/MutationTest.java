package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.FuzzTest;
import io.swarm4j.testing.Mutations;
import io.swarm4j.time.Chance;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;

/**
 * Mutates compose files at random, and checks that reading them yields either a stack or a {@link
 * ComposeException}.
 */
class MutationTest {
  private static final List<String> PIECES =
      List.of(
          "[",
          "]",
          "{",
          "}",
          ": ",
          "- ",
          "\n",
          "\n  ",
          "&a ",
          "*a",
          "<<: ",
          "!!str ",
          "!x ",
          "'",
          "\"",
          "#",
          "|\n",
          ">\n",
          "$",
          "${",
          "${A:-",
          "}",
          "$$",
          "~",
          "null",
          "0",
          "-1",
          "99999999999999999999",
          "1e9",
          "true",
          "0440",
          "x-",
          "\t",
          "\u0000",
          "\uFEFF",
          "\uD800",
          "ä",
          "---\n",
          "...\n",
          "? ",
          "%",
          "@",
          "1-65535",
          "external: true",
          "name: ''");

  private final Chance chance = Chance.seeded(20_250_101);

  @FuzzTest
  @Tag("slow")
  void whateverStandsInAComposeFileIsAStackOrRefused() throws Exception {
    List<String> seeds =
        List.of(
            SampleAppsTest.resource("full.yml"),
            SampleAppsTest.resource("company.yml"),
            SampleAppsTest.resource("viz.yml"));
    ComposeOptions options =
        ComposeOptions.builder("s")
            .directory(Path.of("does/not/exist"))
            .environment(Map.of("A", "1"))
            .build();
    LongAdder accepted = new LongAdder();
    Mutations.repeat(
        5_000,
        () -> {
          String text = mutate(seeds.get(chance.nextInt(seeds.size())));
          try {
            ComposeFile.read("c.yml", text, options);
            accepted.increment();
          } catch (ComposeException refused) {
            assertThat(refused.composeFaults()).isNotEmpty();
          } catch (RuntimeException | StackOverflowError escaped) {
            throw new AssertionError(text, escaped);
          }
        });
    assertThat(accepted.sum()).isPositive();
  }

  @FuzzTest
  void whateverStandsInDotEnvIsVariablesOrRefusedWithTheLine() throws Exception {
    String seed = "A=1\nexport B: $A \"${A:-x}\"\n# remark\nC='one\ntwo' # x\nD\nE=\"a\\tb\"\n";
    Mutations.repeat(
        20_000,
        () -> {
          String text = mutate(seed);
          try {
            DotEnv.read(text, Map.of("ZONE", "at"), Path.of(".env"), warning -> {});
          } catch (IllegalArgumentException refused) {
            assertThat(refused).as(text).hasMessageMatching("(?s)line \\d+ .*|(?s)line \\d+: .*");
          }
        });
  }

  private String mutate(String text) {
    StringBuilder mutated = new StringBuilder(text);
    for (int edits = 1 + chance.nextInt(4); edits > 0; edits--) {
      int at = chance.nextInt(mutated.length());
      int to = Math.min(mutated.length(), at + 1 + chance.nextInt(12));
      String piece = PIECES.get(chance.nextInt(PIECES.size()));
      switch (chance.nextInt(5)) {
        case 0 -> mutated.delete(at, to);
        case 1 -> mutated.insert(at, piece);
        case 2 -> mutated.replace(at, to, piece);
        case 3 -> mutated.insert(chance.nextInt(mutated.length()), mutated.substring(at, to));
        default -> value(mutated, at, piece);
      }
    }
    return mutated.toString();
  }

  /** Replaces only the value in a line, which is more likely to leave the YAML well-formed. */
  private static void value(StringBuilder text, int near, String piece) {
    int colon = text.indexOf(": ", near);
    if (colon >= 0) {
      int end = text.indexOf("\n", colon);
      text.replace(colon + 2, end < 0 ? text.length() : end, piece);
    }
  }
}
