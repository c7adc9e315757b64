package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.node.TestCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/**
 * Tests how a node reads its settings from the configuration file, the environment and the command
 * line.
 */
class SettingsTest {
  @TempDir Path folder;

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("node.conf"), text);
  }

  private static ParseResult parse(Map<String, String> environment, String... arguments) {
    return NodeCommand.line(JvmImages.NONE, environment).parseArgs(arguments);
  }

  @Test
  void anOptionComesBeforeAVariableAndThatBeforeTheFile() throws IOException {
    Path file =
        file(
            "# a manager\nname=file\nlisten = 127.0.0.1:1\nadvertise = 127.0.0.1:9\ninit = true\n");

    ParseResult read =
        parse(
            Map.of("SWARM_NAME", "variable", "SWARM_LISTEN", "127.0.0.1:2", "SWARM_ADVERTISE", ""),
            "--config",
            file.toString(),
            "--name=typed");

    assertThat(read.<String>matchedOptionValue("--name", "")).isEqualTo("typed");
    assertThat(read.<String>matchedOptionValue("--listen", "")).isEqualTo("127.0.0.1:2");
    assertThat(read.<String>matchedOptionValue("--advertise", "")).isEqualTo("127.0.0.1:9");
    assertThat(read.<Boolean>matchedOptionValue("--init", false)).isTrue();
  }

  @Test
  void theElectionTimeoutIsReadInMilliseconds() throws IOException {
    ParseResult read = parse(Map.of(), "--config", file("election-timeout = 3000").toString());

    assertThat(read.matchedOptionValue("--election-timeout", Duration.ZERO)).hasSeconds(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3", "3s", "-1000", "60001", "99999999999"})
  void anElectionTimeoutOutOfRangeIsRefused(String written) throws IOException {
    Path file = file("election-timeout = " + written);

    assertThatThrownBy(() -> parse(Map.of(), "--config", file.toString()))
        .hasMessageContainingAll("election-timeout", "from 100 to 60000", written);
  }

  @Test
  void theFailoverTimeIsReadWithItsUnit() throws IOException {
    ParseResult read = parse(Map.of(), "--config", file("failover = 2500ms").toString());

    assertThat(read.matchedOptionValue("--failover", Duration.ZERO)).hasMillis(2500);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "1s", "1999ms", "11m", "-5s", "99999999999s"})
  void aFailoverTimeOutOfRangeIsRefused(String written) throws IOException {
    Path file = file("failover = " + written);

    assertThatThrownBy(() -> parse(Map.of(), "--config", file.toString()))
        .hasMessageContainingAll("failover", "from 2s to 10m", written);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "members = a, b|2 members lose their quorum",
        "members = a, b, a|each value once",
        "members-dns = managers|COUNT@NAME",
        "members = a, b, c;init = true|'init' excludes 'members'"
      })
  void membersThatCannotFormASwarmAreRefusedWithTheirLine(String lines, String why)
      throws IOException {
    Path file = file(lines.replace(';', '\n'));

    assertThatThrownBy(() -> parse(Map.of(), "--config", file.toString()))
        .hasMessageContainingAll(file + ":", why);
  }

  @Test
  void aNodeFormsItsSwarmFromTheMembersInItsFile() throws Exception {
    String address = TestCluster.freeAddresses(1).get(0);
    Path secret = Files.writeString(folder.resolve("secret"), "0123456789abcdef0123\n");
    Path file =
        file(
            String.join(
                "\n",
                "members-dns = 1@" + address,
                "cluster-secret = @" + secret,
                "listen = " + address,
                "runtime = in-jvm",
                "data = " + folder.resolve("state")));
    CommandLine line = NodeCommand.line(JvmImages.NONE, Map.of());
    line.parseArgs("--config", file.toString());

    line.<NodeCommand>getCommand()
        .run((node, signal) -> {
          node.whenMember().toCompletableFuture().get(1, TimeUnit.MINUTES);
          assertThat(node.address()).isEqualTo(address);
        });
  }

  @Test
  void aNodeWithTheIdOfItsClusterInItsFileFoundsNoOther() throws Exception {
    String address = TestCluster.freeAddresses(1).get(0);
    Path secret = Files.writeString(folder.resolve("secret"), "0123456789abcdef0123\n");
    String id = "1pv6kaicd5kcxrv2n8zbrt4wq";
    Path file =
        file(
            String.join(
                "\n",
                "members = " + address,
                "cluster-id = " + id,
                "cluster-secret = @" + secret,
                "listen = " + address,
                "runtime = in-jvm",
                "data = " + folder.resolve("state")));
    CommandLine line = NodeCommand.line(JvmImages.NONE, Map.of());
    line.parseArgs("--config", file.toString());

    line.<NodeCommand>getCommand()
        .run((node, signal) -> {
          TestCluster.await(() -> node.troubles().toString().contains(id), node::troubles);
          assertThat(node.whenMember().toCompletableFuture()).isNotDone();
        });
  }

  private static Path data(Path file) {
    return parse(Map.of(), "--config", file.toString()).matchedOptionValue("--data", Path.of(""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"DIR # fast", "DIR\t#fast", "\"DIR\"", "'DIR'# fast", "DIR \t", "DIR\u00a0"})
  void commentsQuotesAndBlanksAreNotPartOfAPath(String written) throws IOException {
    Path state = Files.createDirectory(folder.resolve("state"));

    assertThat(data(file("data = " + written.replace("DIR", state.toString())))).isEqualTo(state);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DIR#fast",
        "DIR ; fast",
        "DIR // fast",
        "DIR;",
        "DIR\"",
        "\"DIR",
        "'DIR' x",
        "\u201cDIR\u201d",
        "",
        "# DIR",
        "~/state",
        "$HOME/state",
        "= DIR"
      })
  void aMistypedDataDirectoryIsRefused(String written) throws IOException {
    Path state = Files.createDirectory(folder.resolve("state"));
    Path file = file("init = true\ndata = " + written.replace("DIR", state.toString()));

    assertThatThrownBy(() -> data(file)).hasMessageStartingWith(file + ":2: ");
  }

  @Test
  void aVariableWithACommentAfterTheDataDirectoryIsRefused() {
    assertThatThrownBy(() -> parse(Map.of("SWARM_DATA", folder + " # fast")))
        .hasMessageStartingWith("the variable SWARM_DATA: ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"state # fast", "disk #2/state", "state\u00a0"})
  void aDirectoryWithACommentInItsNameNeedsQuotes(String name) throws IOException {
    Path literal = Files.createDirectories(folder.resolve(name));

    assertThatThrownBy(() -> data(file("data = " + literal)))
        .hasMessageContaining("node.conf:1: '" + literal + "' is read as ")
        .hasMessageContaining("in quotes");
    assertThat(data(file("data = \"" + literal + "\""))).isEqualTo(literal);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a#b", "my state", "ann's"})
  void aPathMayHaveBlanksHashesAndQuotesWithin(String name) throws IOException {
    assertThat(data(file("data = " + folder.resolve(name)))).isEqualTo(folder.resolve(name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "ISO-8859-1"})
  void theFileMayBeInAnyEncoding(String charset) throws IOException {
    String text = "# Gr\u00f6\u00dfe\r\njoin = '@/run/token' 127.0.0.1:2377 # \u00fcber m1\r\n";
    Path file = Files.write(folder.resolve("node.conf"), text.getBytes(Charset.forName(charset)));

    assertThat(
            parse(Map.of(), "--config", file.toString())
                .<List<String>>matchedOptionValue("--join", List.of()))
        .containsExactly("@/run/token", "127.0.0.1:2377");
  }

  @Test
  void anOptionReplacesTheSettingsThatItExcludes() throws IOException {
    Path file = file("join = @/run/token 127.0.0.1:2377\n");

    assertThat(
            parse(Map.of("SWARM_CONFIG", file.toString()))
                .<List<String>>matchedOptionValue("--join", List.of()))
        .containsExactly("@/run/token", "127.0.0.1:2377");
    assertThat(parse(Map.of(), "--config", file.toString(), "--init").hasMatchedOption("--join"))
        .isFalse();
  }

  @Test
  void aVariableReplacesTheSettingsThatItExcludes() throws IOException {
    Path file = file("join = @/run/token 127.0.0.1:2377\n");
    Map<String, String> environment = Map.of("SWARM_CONFIG", file.toString());

    ParseResult read = parse(with(environment, "SWARM_INIT", "true"));
    assertThat(read.hasMatchedOption("--init")).isTrue();
    assertThat(read.hasMatchedOption("--join")).isFalse();
    assertThat(parse(with(environment, "SWARM_INIT", "false")).hasMatchedOption("--join")).isTrue();
  }

  private static Map<String, String> with(Map<String, String> some, String key, String value) {
    Map<String, String> all = new HashMap<>(some);
    all.put(key, value);
    return all;
  }

  @Test
  void settingsThatExcludeEachOtherAreNamedWithTheirLines() throws IOException {
    Path file = file("init = true\ndrain = -5\njoin = @/run/token 127.0.0.1:2377\n");

    assertThatThrownBy(() -> parse(Map.of(), "--config", file.toString()))
        .hasMessageContaining("node.conf:2: ")
        .hasMessageContaining("'-5' is not a whole number of seconds, such as 60")
        .hasMessageEndingWith(
            file + ":3: 'join' excludes 'init', which " + file + ":1 sets; remove one of them");
  }

  @Test
  void allFaultsOfAFileAreReportedTogetherWithLineNumbers() throws IOException {
    Path file =
        file(
            """
            lisen = 127.0.0.1:2377
            listen = here:99999
            runtime = podman
            name = m 1

            init = yes
            docker-host = 127.0.0.1
            join = 127.0.0.1:2377
            just text
            data = a
            data = b
            restore = /backup
            """);

    assertThatThrownBy(() -> parse(Map.of("SWARM_ROLE", "boss"), "--config", file.toString()))
        .isInstanceOf(SettingsException.class)
        .extracting(
            fault -> fault.getMessage().lines().map(line -> line.replace(file + ":", "")).toList())
        .asInstanceOf(InstanceOfAssertFactories.list(String.class))
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .startsWith("1: unknown setting 'lisen'; the known settings are advertise, "),
            line -> assertThat(line).startsWith("2: ").contains("here:99999"),
            line -> assertThat(line).startsWith("3: ").contains("podman"),
            line -> assertThat(line).startsWith("4: ").contains("m 1"),
            line -> assertThat(line).isEqualTo("6: 'init' must be true or false, not 'yes'"),
            line -> assertThat(line).startsWith("7: ").contains("unix:///path/of/socket"),
            line -> assertThat(line).startsWith("8: ").contains("--join"),
            line -> assertThat(line).startsWith("9: expected NAME = VALUE"),
            line ->
                assertThat(line)
                    .isEqualTo("11: 'data' is already set in line 10; remove one of the lines"),
            line -> assertThat(line).startsWith("12: unknown setting 'restore'"),
            line -> assertThat(line).startsWith("the variable SWARM_ROLE: ").contains("boss"));
  }

  @Test
  void onlyTheFirstErrorsOfAFileAreReported() throws IOException {
    Path file = file("lisen = 127.0.0.1:2377\n".repeat(100_000));

    assertThatThrownBy(() -> parse(Map.of(), "--config", file.toString()))
        .hasMessageEndingWith(
            ":21: the lines from here on were not read, because the file has too many errors");
  }

  @Test
  void aFileThatIsNotThereIsNamed() {
    assertThatThrownBy(() -> parse(Map.of(), "--config", "/nowhere/node.conf"))
        .hasMessage("/nowhere/node.conf: there is no such file");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster-secret: SECRET",
        "cluster-secret SECRET",
        "cluster-secret: SECRET==",
        "cluster_secret = SECRET",
        "SWARM_CLUSTER_SECRET=SECRET",
        "secret = SECRET",
        "join = SECRET",
        "cluster-id = SECRET",
        "listen = 127.0.0.1:1 cluster-secret = SECRET",
        "SECRET",
        "SECRET="
      })
  void noErrorQuotesASecret(String line) throws IOException {
    Path file = file(line.replaceFirst("(?<!_)SECRET", "3f2b8c1e-9a7d-4e5f-b6c3-0d1e2f3a4b5c"));

    assertThatThrownBy(() -> parse(Map.of(), "--config", file.toString()))
        .hasMessageContaining("node.conf:1: ")
        .message()
        .doesNotContain("3f2b8c1e", "9a7d", "0d1e2f3a4b5c")
        .matches(text ->
            line.matches("(join|cluster-id|listen).*|SECRET=?")
                || text.endsWith("mean 'cluster-secret = ...'?"));
  }

  @Test
  void aMisspeltOptionOrVariableIsNamedWithoutItsSecret() {
    String secret = "3f2b8c1e-9a7d-4e5f-b6c3-0d1e2f3a4b5c";
    StringWriter said = new StringWriter();
    Map<String, String> environment =
        Map.of(
            "SWARM_CLUSTER_SECERT",
            secret,
            "SWARM_JOIN_TOKEN",
            "t",
            "SWARM_JAVA_OPTS",
            "",
            "SWARM_TASK_ID",
            "");

    CommandLineRunner.execute(
        NodeCommand.line(JvmImages.NONE, environment).setErr(new PrintWriter(said)),
        "--cluster-secert",
        secret);

    assertThat(said.toString()).contains("'--cluster-secert'").doesNotContain(secret);
    assertThat(said.toString().lines().filter(line -> line.startsWith("warning")))
        .containsExactly(
            "warning: the variable SWARM_CLUSTER_SECERT has no effect; did you mean SWARM_CLUSTER_SECRET?");
  }
}
