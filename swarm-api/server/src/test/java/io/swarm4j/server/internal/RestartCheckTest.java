package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Changes each setting of a running manager that has a worker, and runs the check of a restart. */
@Tag("slow")
@Timeout(120)
@Tag("jvms")
class RestartCheckTest {
  @TempDir static Path folder;
  private static SwarmNode manager;
  private static SwarmNode worker;
  private static ServerSocket ownMonitor;
  private static ServerSocket otherProgram;

  @BeforeAll
  static void start() throws IOException {
    manager = SwarmNode.builder(folder.resolve("m")).hostname("m").listen("127.0.0.1:0").start();
    manager.init();
    worker = SwarmNode.builder(folder.resolve("w")).hostname("w").listen("127.0.0.1:0").start();
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    ownMonitor = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    otherProgram = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  @AfterAll
  static void stop() throws IOException {
    worker.close();
    manager.close();
    ownMonitor.close();
    otherProgram.close();
  }

  private static NodeCommand command(String changes) throws IOException {
    Map<String, String> lines = new LinkedHashMap<>();
    for (String line :
        ("data = DIR/m; engine = DIR/s; docker-host = unix://DIR/d; listen = 127.0.0.1:0; monitor = OWN; "
                + changes)
            .split("; ", -1)) {
      lines.put(
          line.replaceFirst(" =.*", ""),
          line.replace("OWN", "127.0.0.1:" + ownMonitor.getLocalPort())
              .replace("TAKEN", "127.0.0.1:" + otherProgram.getLocalPort())
              .replace("SELF", manager.address())
              .replace("DIR", folder.toString()));
    }
    CommandLine line = NodeCommand.line(JvmImages.NONE, Map.of());
    line.parseArgs("--config", Files.write(folder.resolve("node.conf"), lines.values()).toString());
    return line.getCommand();
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void aSwarmBelowTheOldestLevelIsRefusedWithTheRemedy(String force) throws IOException {
    Properties running = new Properties();
    running.putAll(command("").settings());
    running.putAll(RestartCheck.describe(manager));
    running.putAll(Map.of("level", Integer.toString(FeatureLevel.OLDEST - 1), "force", force));

    assertThatThrownBy(() -> command("").checkRestart(running))
        .hasMessageContainingAll("feature level 11", "finish-upgrade", "stop all nodes");
  }

  private static void check(String changes, String... flags) throws IOException {
    Properties running = new Properties();
    running.putAll(command("").settings());
    running.putAll(RestartCheck.describe(manager));
    Stream.of(flags).forEach(flag -> running.setProperty(flag, "true"));
    command(changes).checkRestart(running);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "name = other",
        "init = true",
        "join = @DIR/gone SELF",
        "role = worker",
        "data = DIR/w/../m",
        "pull = never",
        "mesh-ipv6 = on",
        "image-max-age = off",
        "image-disk-limit = 50",
        "restricted = all",
        "restricted-allow = ServiceSpec.task.logDriver",
        "drain = 5",
        "election-timeout = 500",
        "failover = 10s",
        "advertise = 127.0.0.1",
        "data-path-addr = 127.0.0.1",
        "monitor = 127.0.0.1:0; api = OWN; api-names = swarm.example",
        "members = SELF; cluster-secret = 0123456789abcdefghij"
      })
  void aChangeThatWorksIsAccepted(String changes) {
    assertThatCode(() -> check(changes)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          imge-max-age = 1h | did you mean
          data = DIR/new | move the directory
          data = DIR/w | move the directory
          engine = DIR/other | stop the node
          runtime = process | containers would run on unmanaged
          docker-host = unix://DIR/other | containers would run on unmanaged
          data-plane = kernel | needs a new swarm
          monitor = TAKEN | free the port
          api = TAKEN | free the port
          api = OWN | needs that port twice
          api-names = swarm.example | add --api
          monitor = 0.0.0.0:0 | requires TLS
          monitor-cert = DIR/a; monitor-key = DIR/b; monitor-ca = DIR/c | cannot
          listen = TAKEN | free the port
          listen = 192.0.2.1 | no such address
          advertise = 192.0.2.1 | if NAT forwards it
          data-path-addr = 192.0.2.1 | if NAT forwards it
          advertise = 127.0.0.1:1 | would not find their only manager
          failover = 2s; election-timeout = 5000 | raise failover
          restricted-allow = nothing | nothing
          members = SELF | a secret that all members share
          members = SELF, 127.0.0.1:1, 127.0.0.1:5 | would wait for those members
          members-dns = 3@localhost | would wait for those members
          cluster-secret = @DIR/gone | cannot be read
          members = SELF; cluster-secret = 0123456789abcdefghij; cluster-id = 1pv6kaicd5kcxrv2n8zbrt4wq | the id of the swarm in
          unlock-key = @DIR/gone | cannot be read
          """)
  void anyOtherChangeIsRefusedWithItsRemedy(String changes, String remedy) {
    assertThatThrownBy(() -> check(changes)).hasMessageContaining(remedy);
    assertThat(folder.resolve("new")).doesNotExist();
  }

  @Test
  void forceOverridesOnlyADoubt() throws IOException {
    check("advertise = 192.0.2.1", "force");

    assertThatThrownBy(() -> check("data = DIR/new", "force")).hasMessageContaining("identity");
  }

  @Test
  void aPortInUseIsAcceptedIfTheOperatorStartsTheNextProcess() {
    assertThatCode(() -> check("monitor = TAKEN", "noStart")).doesNotThrowAnyException();
  }

  @Test
  void aDamagedDataDirectoryIsRefused(@TempDir Path data) throws IOException {
    Files.copy(folder.resolve("w/node.properties"), data.resolve("node.properties"));

    assertThatThrownBy(SwarmNode.builder(data)::validate)
        .hasMessageContaining("certificate.pem cannot be read");
  }
}
