package io.swarm4j.text.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  @TempDir Path folder;

  private Path file(byte[] bytes) throws IOException {
    return Files.write(folder.resolve("file"), bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void encodingsMarksAndLineEndingsGiveTheSameText(String charset) throws IOException {
    String clean = "a = \u00e4\nb = \ud83d\udc80\n";
    for (String mark : List.of("", "\ufeff", "\ufeff\ufeff")) {
      for (String ending : List.of("\n", "\r\n", "\r", "\n\ufeff")) {
        String text =
            TextFile.read(
                file((mark + clean.replace("\n", ending)).getBytes(Charset.forName(charset))));

        assertThat(TextFile.requireValid(text, 1)).isEqualTo(clean);
      }
    }
  }

  @Test
  void invalidBytesAreRefusedOnlyInThePartsThatAreUsed() {
    String text = TextFile.decode("a # \u00e4\nb\n\u00f6".getBytes(ISO_8859_1));
    List<String> lines = text.lines().toList();

    assertThat(TextFile.value(lines.get(0), 1)).isEqualTo("a");
    assertThat(lines.get(1)).isEqualTo("b");
    assertThatThrownBy(() -> TextFile.value(lines.get(2), 3))
        .hasMessage("line 3 is not UTF-8 text; save the file as UTF-8");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "K+/1",
        " K+/1 \t\r\n\r\n",
        "\"K+/1\"\n",
        "# m1\n'K+/1' # new\n",
        "K+/1\u00a0\u200b",
        "K+/1\r\n\032"
      })
  void tokenIsReadWithoutSurroundingCharacters(String text) throws IOException {
    assertThat(TextFile.token(file(text.getBytes(UTF_8)))).isEqualTo("K+/1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      value = {
        "# s3cret ~ it is empty",
        "--token s3cret ~ it has 2 words",
        "s3cret|more ~ it has 2 words",
        "\"s3cret ~ line 1 has a quote that is not closed",
        "\u201cs3cret\u201d ~ line 1 has typographic quotes",
        "# m1|s3cret0 ~ line 2 has NUL characters"
      })
  void aRefusalNamesTheCauseAndNotTheToken(String text, String cause) throws IOException {
    Path file = file(text.replace('|', '\n').replace('0', '\0').getBytes(UTF_8));

    assertThatThrownBy(() -> TextFile.token(file))
        .hasMessageStartingWith(cause)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void aPemFileBecomesPlainAscii() throws IOException {
    String saved = "M\u00fcller\r\n  -----BEGIN X----- \r\n  YQ==\t\r\n  -----END X-----";

    assertThat(new String(TextFile.pem(file(saved.getBytes(UTF_16))), US_ASCII))
        .isEqualTo("M?ller\n-----BEGIN X-----\nYQ==\n-----END X-----\n");
  }

  @Test
  void aFileBeyondTheLimitIsRefused() throws IOException {
    Path file = file(new byte[TextFile.MAX_BYTES + 1]);

    assertThatThrownBy(() -> TextFile.read(file)).hasMessage("it is larger than 4194304 bytes");
  }
}
