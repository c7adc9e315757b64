package io.swarm4j.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shows that checkers find the defects that a subclass lists. The commit in a defect's name is the
 * fix that the defect reverses.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class DefectsContract {
  /** A checker with the defects that it must find. */
  public record Findings(DefectSearch.Checker checker, List<PlantedDefect> defects) {}

  protected abstract List<Findings> expected();

  Stream<Arguments> selected() {
    return expected().stream()
        .flatMap(each ->
            DefectSearch.selected(each.defects()).stream()
                .map(defect -> Arguments.of(defect, each.checker())));
  }

  @Test
  void eachDefectStillAppliesToTheSources() throws IOException {
    for (Findings each : expected()) {
      for (PlantedDefect defect : each.defects()) {
        assertThat(defect.editedSources()).isNotEmpty();
      }
    }
  }

  @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
  @MethodSource("selected")
  @Tag("slow")
  @Tag("defects")
  @Timeout(3600)
  void checkerFindsTheDefectAndPassesWithoutIt(
      PlantedDefect defect,
      DefectSearch.Checker checker,
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    DefectSearch.assertFinds(checker, defect, folder);
  }
}
