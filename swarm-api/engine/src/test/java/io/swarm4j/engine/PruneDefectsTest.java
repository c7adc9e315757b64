package io.swarm4j.engine;

import static io.swarm4j.testing.PlantedDefect.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.DefectSearch;
import io.swarm4j.testing.DefectsContract;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that {@link RandomPrunes} finds prunes that delete the data of services. */
@DisabledOnOs(OS.WINDOWS)
class PruneDefectsTest extends DefectsContract {
  private static final String PROTECTION = "engine.internal.routes.VolumeProtection";
  private static final String PRUNE = "engine.internal.routes.EngineVolumePrune";

  /** Runs {@link RandomPrunes}. */
  public static final class Prunes implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) throws IOException {
      return new RandomPrunes(seed).run(folder);
    }
  }

  @Override
  protected List<Findings> expected() {
    return List.of(
        new Findings(
            new Prunes(),
            List.of(
                named("a prune is left to the engine (169337154)", 1)
                    .edit(PRUNE, "anyMatch(protection::covers)", "anyMatch(any -> false)"),
                named("a prune ignores a claim that arises meanwhile (9a8ac5447)", 3)
                    .edit(PRUNE, "return protection.covers(name)", "return false"),
                named("a prune deletes claimed volumes after the node has left (6fcd07ed2)", 2)
                    .edit(
                        PROTECTION,
                        "claimed = records::protects;",
                        "claimed = volume -> isMember(access) && records.protects(volume);"))));
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7})
  @Tag("slow")
  @Tag("defects")
  @Timeout(300)
  void aPruneDeletesOnlyTheVolumesThatNoServiceHasUsed(int seed, @TempDir Path folder)
      throws IOException {
    assertThat(new Prunes().check(seed, folder)).isEmpty();
  }
}
