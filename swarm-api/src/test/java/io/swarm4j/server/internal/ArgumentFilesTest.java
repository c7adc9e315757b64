package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class ArgumentFilesTest {
  @TempDir Path folder;

  private String file(String name, String text, String charset) throws IOException {
    return "@" + Files.write(folder.resolve(name), text.getBytes(Charset.forName(charset)));
  }

  private static String[] expand(String... arguments) {
    return ArgumentFiles.expand(new CommandLine(CommandSpec.create()), arguments);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "ISO-8859-1"})
  void aFileStandsForItsArguments(String charset) throws IOException {
    String inner = file("inner", "--init\r\n@" + folder.resolve("outer"), charset);
    String outer = file("outer", "# f\u00fcr m1\r\n--data \"my state\" " + inner, charset);

    assertThat(expand("node", outer, "@@x", "@missing"))
        .containsExactly("node", "--data", "my state", "--init", "@x", "@missing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--join", "--key", "--unlock-key"})
  void theContentOfASecretsFileBecomesNoArgument(String option) throws IOException {
    String file = file("token", "docker swarm join --token SWMTKN-1-a-b\r\n", "UTF-16");

    assertThat(expand(option, file)).containsExactly(option, file);
  }

  @Test
  void aTokensFileMayHoldTheAddress() throws IOException {
    assertThat(expand("--join", file("token", "SWMTKN-1-a-b 127.0.0.1:2377\n", "UTF-8")))
        .containsExactly("--join", "SWMTKN-1-a-b", "127.0.0.1:2377");
  }

  @Test
  void anArgumentInAnotherEncodingIsRefused() throws IOException {
    String file = file("arguments", "--init\n--data gr\u00fcn\n", "ISO-8859-1");

    assertThatThrownBy(() -> expand(file))
        .hasMessageStartingWith("'" + file + "' cannot be read: line 2 is not UTF-8 text");
  }
}
