package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a user who waits for a program that cannot run is told the reason. */
@Tag("slow")
class BadProgramsTest {
  private static final int MAJOR_VERSION = 7;

  @TempDir static Path folder;
  private static Swarm swarm;

  @BeforeAll
  static void start() throws IOException {
    Path jar = Jars.listener(folder.resolve("good.jar"));
    String main = Listener.class.getName();
    String java = JavaCommand.OWN_HOME.resolve("bin/java").toString();
    Path oldJdk = Files.createDirectories(folder.resolve("jdk8/bin")).getParent();
    Files.createSymbolicLink(oldJdk.resolve("bin/java"), Path.of(java));
    Map<String, Program> programs = new LinkedHashMap<>();
    programs.put("missing", Program.jar(folder.resolve("absent.jar")));
    programs.put("damaged", Program.jar(Files.writeString(folder.resolve("text.jar"), "text")));
    programs.put("library", Program.jar(Jars.listener(folder.resolve("lib.jar"), null, any -> {})));
    programs.put(
        "newer",
        Program.jar(
            Jars.listener(folder.resolve("new.jar"), main, bytes -> bytes[MAJOR_VERSION] = 124)));
    programs.put("misspelt", Program.main("shop.Mian"));
    programs.put("unbuilt", Program.main(main).withClassPath(folder.resolve("classes")));
    programs.put("crash", Program.jar(jar).withArgs("exit", "3", "no database"));
    programs.put("usage", Program.jar(jar).withArgs("exit", "0", "usage: serve"));
    programs.put("deaf", Program.jar(jar).withArgs("0.0.0.0", "7100"));
    programs.put("nojdk", Program.jar(jar).withJavaHome(folder));
    programs.put("oldjdk", Program.jar(jar).withJavaHome(oldJdk));
    programs.put("option", Program.jar(jar).withJvmOptions("-XX:+Nonsense"));
    programs.put("brief", Program.command("echo", "nothing to do"));
    programs.put("unknown", Program.command("no-such-program"));
    programs.put("portless", Program.command("sleep", "${port}"));
    programs.put("wildcard", Program.command(java, "-jar", "" + jar, "0.0.0.0", "${port}"));
    programs.put("second", Program.command(java, "-jar", "" + jar, "${address}", "${port}"));
    Swarm.Builder builder = Swarm.builder();
    programs.forEach(builder::image);
    swarm = builder.start();
  }

  @AfterAll
  static void close() {
    swarm.close();
  }

  /**
   * Deploys a service with the image, waits until a task matches the predicate, and returns the
   * text of the service's outcome.
   */
  private static String outcome(String image, String ports, Predicate<Task> expected) {
    String file =
        """
        services:
          app:
            image: IMAGE
            expose: [PORTS]
            environment: {DB_PASSWORD: Zq81xTw4}
            deploy: {restart_policy: {condition: none}}
        """;
    swarm
        .stacks()
        .deploy(
            ComposeFile.read(
                "s.yml",
                file.replace("IMAGE", image).replace("PORTS", ports),
                ComposeOptions.builder(image).build()));
    String service = image + "_app";
    var id = swarm.services().get(service).id();
    assertThat(swarm.await(view -> view.tasksOf(id).stream().anyMatch(expected), Peers.LIMIT))
        .as(() -> swarm.services().explain(service).toString())
        .isTrue();
    return swarm.services().await(service, Duration.ofMillis(1)).toString();
  }

  private static boolean hasFailed(Task task) {
    return task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          missing  | absent.jar does not exist: build it, or correct the path
          damaged  | text.jar cannot be read as a jar
          library  | lib.jar has no main class: add Main-Class to its manifest
          newer    | the program needs Java 80, but runs on Java
          misspelt | main class is not on its class path: correct the name, or build it; the last lines of output were: Error: Could not find or load main class shop.Mian
          unbuilt  | classes does not exist: build it, or correct the path
          crash    | non-zero exit (3): the program exited before it listened on a declared port; the last lines of output were: no database
          usage    | the program exited before it listened on a declared port; the last lines of output were: usage: serve
          nojdk    | has no bin/java
          oldjdk   | jdk8: the agent needs Java 17 or later
          option   | the last lines of output were: Unrecognized VM option 'Nonsense'
          unknown  | no such command: no-such-program
          """)
  void aProgramThatFailsSaysWhy(String image, String sentence) {
    assertThat(outcome(image, "7099", BadProgramsTest::hasFailed)).contains(sentence);
  }

  @Test
  void aProgramWithoutPortsThatIsMeantToKeepRunningFailsIfItEndsAtOnce() {
    var id = swarm.services().create(ServiceSpec.of("brief", "brief")).id();

    assertThat(
            swarm.await(
                view -> view.tasksOf(id).stream().anyMatch(BadProgramsTest::hasFailed),
                Peers.LIMIT))
        .isTrue();
    assertThat(
            swarm.services().await("brief", Duration.ofMillis(1), Duration.ofMinutes(1)).toString())
        .contains(
            "the program exited right after it started, although it is meant to keep running; the last lines of output were: nothing to do");
    swarm.services().remove("brief");
  }

  @Test
  void aJvmWhoseAgentCannotAttachDoesNotRunItsProgram() throws Exception {
    Path agent = Files.write(folder.resolve("agent.jar"), AgentJars.forJdk(JavaCommand.OWN_HOME));
    Process withoutSettings =
        new ProcessBuilder(
                JavaCommand.OWN_HOME.resolve("bin/java").toString(),
                "-Xbootclasspath/a:" + agent,
                "-javaagent:" + agent + "=" + agent,
                "-jar",
                "" + folder.resolve("good.jar"),
                "exit",
                "0",
                "it has run")
            .redirectErrorStream(true)
            .start();

    assertThat(withoutSettings.getInputStream())
        .asString(UTF_8)
        .contains("cannot attach: ", "SWARM4J_AGENT")
        .doesNotContain("it has run");
    assertThat(withoutSettings.waitFor()).isEqualTo(125);
  }

  @Test
  void thePlaceholderForAPortNeedsOne() {
    assertThat(outcome("portless", "", BadProgramsTest::hasFailed))
        .contains("${port} stands for the first declared port, but service portless_app has none");
  }

  @Test
  void aProgramThatNeverListensShowsItsLastLinesWithoutSecrets() {
    assertThat(outcome("deaf", "7099", task -> task.status().err().contains("[7100]")))
        .contains("the task does not listen on port 7099: the program has opened the ports [7100]")
        .contains("the last lines of output were: starting with password")
        .doesNotContain("Zq81xTw4");
    assertThat(swarm.services().tasks("deaf_app").get(0).status().err()).doesNotContain("Zq81xTw4");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void errorForACommandThatBindsTheWildcardAddressSuggestsThePlaceholders() throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }

    assertThat(outcome("wildcard", "" + port, BadProgramsTest::hasFailed))
        .contains("wildcard address: configure the program to listen on ${address} and ${port}");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void errorForAPortOfTheMachinesOwnServerNamesThatServer() throws IOException {
    try (ServerSocket installed = new ServerSocket(0)) {
      assertThat(outcome("second", "" + installed.getLocalPort(), BadProgramsTest::hasFailed))
          .contains("such as an installed server, listens on port " + installed.getLocalPort());
    }
  }
}
