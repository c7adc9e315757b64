package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.internal.server.StartFailures;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.ServiceId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the settings of the Docker daemon also apply to tasks. */
class EngineSettingsTest {
  private static final EngineAddress REMOTE = EngineAddress.of("tcp://127.0.0.1:1");

  @TempDir Path dir;

  @Test
  @EnabledOnOs(OS.LINUX)
  void optionsAreReadFromTheDaemonThatOwnsTheDataDirectory() throws IOException {
    engine("1", "--dns=10.0.0.1", "{}");
    Path data =
        engine(
            "2", "--dns\0" + "10.0.0.2", "{\"dns-search\": [\"corp\"], \"log-opts\": {\"a\": 1}}");

    DaemonOptions options = DaemonOptions.find(dir.resolve("proc"), data);

    assertThat(options.nameServers()).containsExactly(new InetSocketAddress("10.0.0.2", 53));
    assertThat(options.resolverSettings(List.of("search home", "options rotate")))
        .containsExactlyInAnyOrder("search corp", "options rotate");
    assertThat(options.hasLogOptions()).isTrue();
  }

  private Path engine(String pid, String arguments, String config) throws IOException {
    Path process = dir.resolve("proc").resolve(pid);
    Path data = dir.resolve("data" + pid);
    Path database = Files.createDirectories(data.resolve("volumes")).resolve("metadata.db");
    Files.createSymbolicLink(
        Files.createDirectories(process.resolve("fd")).resolve("7"), Files.createFile(database));
    Files.writeString(process.resolve("comm"), "dockerd\n");
    Files.writeString(process.resolve("cmdline"), "dockerd\0" + arguments);
    Files.writeString(
        Files.createDirectories(process.resolve("root/etc/docker")).resolve("daemon.json"), config);
    return data;
  }

  @Test
  void anEngineIsRootlessOnlyIfItSaysSo() {
    ObjectNode info = JsonNodeFactory.instance.objectNode();
    assertThat(EngineSettings.of(info, REMOTE).rootless()).isFalse();

    info.putArray("SecurityOptions").add("name=seccomp,profile=builtin").add("name=rootless");
    assertThat(EngineSettings.of(info, REMOTE).rootless()).isTrue();
  }

  @Test
  void ownersOfFilesAreShiftedOnlyWhereUsersAreRemapped() {
    ObjectNode info = JsonNodeFactory.instance.objectNode().put("DockerRootDir", "/d/2000.3000");
    FileTarget secret = new FileTarget("pw", "7", "0", 0400);
    assertThat(EngineSettings.of(info, REMOTE).onMachine(secret)).isEqualTo(secret);

    info.putArray("SecurityOptions").add("name=userns");
    assertThat(EngineSettings.of(info, REMOTE).onMachine(secret))
        .isEqualTo(new FileTarget("pw", "2007", "3000", 0400));
  }

  @Test
  void aLogDriverThatWasChosenIsFollowed() {
    assertThat(
            new EngineSettings("journald", 0, 0, false, false, DaemonOptions.NONE).hasOwnLogging())
        .isTrue();
    assertThat(
            new EngineSettings("json-file", 0, 0, false, false, DaemonOptions.NONE).hasOwnLogging())
        .isFalse();
  }

  @Test
  void anEngineThatStartsNoServiceIsReportedUntilItStartsOne() {
    StartFailures failures = new StartFailures();
    DockerException broken = new DockerException("runc: not found", 500);
    for (int i = 0; i < 5; i++) {
      failures.failed(new ServiceId(0, 1), broken);
    }
    assertThat(failures.trouble()).isEmpty();

    failures.failed(new ServiceId(0, 2), EngineFailures.startFailed(broken));
    assertThat(failures.trouble()).contains("fails to start the tasks");

    failures.reset();
    assertThat(failures.trouble()).isEmpty();
  }
}
