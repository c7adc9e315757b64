package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.text.internal.TextFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DotEnvTest {
  private final List<String> warnings = new ArrayList<>();

  private Map<String, String> read(String text, Map<String, String> environment) {
    return DotEnv.read(
        text,
        environment,
        Path.of(".env"),
        warning -> warnings.add(warning.mark().line() + ": " + warning.message()));
  }

  private String value(String written) {
    return read("CITY=Graz\nX=" + written + "\n", Map.of("ZONE", "at")).get("X");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      value = {
        "plain ~ plain",
        "  a b   # remark ~ a b",
        "a#b ~ a#b",
        "'Ann\\'s' # shop ~ Ann's",
        "'a\\\\' ~ a\\\\",
        "'a\\\\\\'b' ~ a\\\\'b",
        "\"a\\\\\" ~ a\\",
        "$CITY.$ZONE ~ Graz.at",
        "http://${CITY}/${PORT:-80} ~ http://Graz/80",
        "\"${CITY} \\\"x\\\" \\$CITY\" # remark ~ Graz \"x\" $CITY",
        "'$CITY \\n' ~ $CITY \\n",
        "\"a\\\\b\\qc\" ~ a\\b\\qc",
        "$$CITY ~ $CITY",
        "5$ ~ 5$"
      })
  void valuesAreExpandedUnlessInSingleQuotes(String written, String expected) {
    assertThat(value(written)).isEqualTo(expected);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      value = {
        "#ff0000 ~ #ff0000",
        "#ff0000 # red ~ #ff0000",
        "\"a\\0101\\'\" ~ aA\\'",
        " #none ~ #none",
        "\"C:\\app\\bin\" ~ C:\007pp\bin",
        "\"a\\fb\\vc\" ~ a\fb\013c"
      })
  void aValueThatIsEasyToMisreadHasAWarning(String written, String expected) {
    assertThat(value(written)).isEqualTo(expected);
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("2: ")
        .contains(written.contains("#") ? "is not read as a comment" : "if a backslash is meant");
  }

  @Test
  void aBackslashEndsAValueInSingleQuotesWhereTheFileCannotBeReadOtherwise() {
    assertThat(read("A='C:\\data\\' # here\nB='x'\nC='D:\\'\n", Map.of()))
        .isEqualTo(Map.of("A", "C:\\data\\", "B", "x", "C", "D:\\"));
    assertThat(read("\nA='the dogs\\'\nbowl'\n", Map.of())).containsEntry("A", "the dogs'\nbowl");
    assertThat(warnings)
        .satisfiesExactly(
            first -> assertThat(first).startsWith("1: the value ends with a backslash"),
            second -> assertThat(second).startsWith("3: the value ends with a backslash"),
            third -> assertThat(third).startsWith("2: \\' is read as a quote inside the value"));
  }

  @Test
  void aCommentInPlaceOfAValueLeavesItEmptyWithAWarning() {
    assertThat(read("A= # fill in\nB = '#ff0000'\n", Map.of()))
        .isEqualTo(Map.of("A", "", "B", "#ff0000"));
    assertThat(warnings).singleElement().asString().startsWith("1: the value is read as empty");
  }

  @Test
  void anotherEncodingIsRefusedOutsideCommentsOnly() {
    String comments = "# Gr\u00f6\u00dfe\nA=1 # \u00e4\nB='2' # \u00e4\nC # \u00e4\n";
    assertThat(read(latin1(comments), Map.of())).isEqualTo(Map.of("A", "1", "B", "2"));
    for (String line : List.of("A=\u00e4", "A='\u00e4'", "A=\"\u00e4\"", "\u00e4=1")) {
      assertThatThrownBy(() -> read(latin1("\n" + line + "\n"), Map.of()))
          .hasMessage("line 2 is not UTF-8 text; save the file as UTF-8");
    }
  }

  private static String latin1(String text) {
    return TextFile.decode(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Test
  void theExpansionOfAllLinesTogetherIsLimited() {
    String large = "A=" + "x".repeat(1 << 20) + "\n";
    for (String lines :
        List.of(
            "A=xx\n" + "A=$A$A\n".repeat(60),
            large + "B=" + "$A".repeat(9999),
            large + "B=$A\n".repeat(9999))) {
      assertThatThrownBy(() -> read(lines, Map.of()))
          .hasMessageContaining("variables expand to more than 33554432 characters");
    }
  }

  @Test
  void quotedValuesMaySpanSeveralLines() {
    assertThat(read("# all\rA=\"one\r\ntwo\\tthree\"\r\nB='x\n\n y'\nC=3\n", Map.of()))
        .isEqualTo(Map.of("A", "one\ntwo\tthree", "B", "x\n\n y", "C", "3"));
  }

  @Test
  void namesMayBeExportedFollowedByAColonOrAlone() {
    assertThat(
            read(
                "# remark\n\nexport A=1\nB: 2\n  C = 3\nZONE\nNONE\nexport D\nE=\n",
                Map.of("ZONE", "at", "D", "4")))
        .isEqualTo(Map.of("A", "1", "B", "2", "C", "3", "ZONE", "at", "D", "4", "E", ""));
  }

  @Test
  void theEnvironmentGoesBeforeLinesAbove() {
    assertThat(read("A=inner\nB=$A\n", Map.of("A", "outer"))).containsEntry("B", "outer");
  }

  @Test
  void aDollarSignThatBeginsNothingStaysWithAWarning() {
    assertThat(read("\nHASH=$2y$05$qwErtz.\nGONE=${NONE}!\n", Map.of()))
        .isEqualTo(Map.of("HASH", "$2y$05$qwErtz.", "GONE", "!"));
    assertThat(warnings).hasSize(2);
    assertThat(warnings.get(0))
        .startsWith("2: variable qwErtz is not set")
        .contains("single quotes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      value = {
        "A B=1 ~ line 2 is not NAME=value",
        "=1 ~ line 2 is not NAME=value",
        "A=\"b ~ line 2 has a value that begins with a quote that is not closed",
        "A=\"b\" c ~ line 2 continues after the closing quote",
        "A=${ ~ line 2: malformed variable"
      })
  void malformedLinesAreNamed(String line, String problem) {
    assertThatThrownBy(() -> read("\n" + line + "\n", Map.of())).hasMessageStartingWith(problem);
  }
}
