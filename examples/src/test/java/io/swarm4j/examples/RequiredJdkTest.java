package io.swarm4j.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the README's commands say on a machine without a suitable JDK. */
@Timeout(60)
@DisabledOnOs(OS.WINDOWS)
class RequiredJdkTest {
  private static final String CHECK = "../.mvn/require-jdk";
  private static final String REMEDY = "Install such a JDK, and set JAVA_HOME to its folder.";

  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.8.0_472-b08",
        "9.0.4+11",
        "11.0.30+7-LTS",
        "17+35",
        "17.0.15+6-Debian-1deb12u1",
        "24.0.2+12"
      })
  void anOldJdkIsRefusedWithItsVersionAndTheRemedy(String version) throws Exception {
    installJava(version);

    assertThat(output(script(CHECK), 1)).contains("has the version " + version + ".", REMEDY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"25+36", "25.0.1+8-LTS", "26-ea+3", "100.0.1", "?"})
  void aCurrentOrUnreadableVersionIsAccepted(String version) throws Exception {
    installJava(version);

    assertThat(output(script(CHECK), 0)).isEmpty();
  }

  @Test
  void theExamplesNameAJavaHomeWithoutJava() throws Exception {
    assertThat(output(script("run"), 1)).contains("JAVA_HOME is " + home, REMEDY);
  }

  @Test
  void aMachineWithoutJavaIsToldToInstallAJdk() throws Exception {
    ProcessBuilder check = script(CHECK);
    check.environment().remove("JAVA_HOME");
    check.environment().put("PATH", home.toString());

    assertThat(output(check, 1)).contains("the PATH has no java", REMEDY);
  }

  @Test
  void aJavaThatDoesNotStartIsNamedWithItsError() throws Exception {
    installLauncher("echo 'libjli.so is missing' >&2; exit 127");

    assertThat(output(script(CHECK), 1)).contains("does not start (libjli.so is missing)", REMEDY);
  }

  @Test
  void aRuntimeWithoutACompilerIsRefusedOnlyForABuild() throws Exception {
    installLauncher("echo java.base@25.0.1");

    assertThat(output(script(CHECK), 0)).isEmpty();
    assertThat(output(script(CHECK, "--compiler"), 1)).contains("without a compiler", REMEDY);
  }

  @Test
  void aRuntimeWithTheCompilersModuleCanBuildWithoutJavac() throws Exception {
    installLauncher("echo java.base@25.0.1; echo jdk.compiler@25.0.1");

    assertThat(output(script(CHECK, "--compiler"), 0)).isEmpty();
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX)
  @CsvSource({"B\\303\\274cher, C, 1", "B\\303\\274cher, C.UTF-8, 0", "my books, C, 0"})
  void aCheckoutIsRefusedOnlyIfTheLocaleCannotEncodeItsPath(
      String escapedFolder, String locale, int status) throws Exception {
    installJava("25+36");
    // The shell creates and removes the folder, so that the test does not depend on its own locale.
    String commands =
        """
        checkout=$JAVA_HOME/$(printf "$1")
        trap 'rm -r "$checkout"' EXIT
        mkdir -p "$checkout/.mvn" && cp "$0" "$checkout/.mvn" && cd "$checkout" && sh ./.mvn/require-jdk
        """;
    ProcessBuilder check = script(CHECK, escapedFolder);
    check.command().addAll(0, List.of("sh", "-c", commands));
    check.environment().put("LC_ALL", locale);

    assertThat(output(check, status).contains("Set LC_ALL=C.UTF-8")).isEqualTo(status != 0);
  }

  private void installJava(String version) throws IOException {
    installLauncher("echo 'openjdk full version \"" + version + "\"' >&2");
  }

  private void installLauncher(String commands) throws IOException {
    Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\n" + commands + "\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
  }

  private ProcessBuilder script(String name, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder(ExamplesHome.file(name).toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().put("JAVA_HOME", home.toString());
    return builder.redirectErrorStream(true);
  }

  private static String output(ProcessBuilder builder, int expectedStatus) throws Exception {
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(expectedStatus);
    return output;
  }
}
