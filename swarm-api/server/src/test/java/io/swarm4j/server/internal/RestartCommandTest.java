package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.TestJvm;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The command and its socket cope with a node's process that is in trouble. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RestartCommandTest {
  private static final Map<String, String> STATUS =
      Map.of("process", "old", "pid", "0", "containers", "true", "checks", "true");

  @TempDir Path folder;

  private String failedRestart(String wait) {
    StringWriter errors = new StringWriter();
    CommandLine line = new CommandLine(new RestartCommand()).setErr(new PrintWriter(errors, true));
    assertThat(
            CommandLineRunner.execute(
                line, "--wait", wait, "--engine", folder.resolve("s").toString()))
        .isOne();
    return errors.toString();
  }

  @Test
  void theCommandGivesUpOnAProcessThatDoesNotRespond() throws IOException {
    try (ServerSocketChannel frozen = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      frozen.bind(UnixDomainSocketAddress.of(folder.resolve("s.ctl")));

      assertThat(failedRestart("1s")).contains("has not responded for 1");
    }
  }

  @Test
  void theCommandGivesUpOnAProcessThatDoesNotEnd() throws IOException {
    RestartSocket socket =
        new RestartSocket(folder.resolve("s"), (request, reply) -> reply.accept(STATUS));
    try (socket) {
      assertThat(failedRestart("4s")).contains("has not ended within 4");
    }
  }

  @Test
  void theSocketOutlastsALackOfFileDescriptors() throws IOException {
    Process node =
        TestJvm.of(ExhaustedNode.class)
            .under(List.of("sh", "-c", "ulimit -n 512 && exec \"$@\"", "sh"))
            .arguments(folder.resolve("s").toString())
            .process()
            .start();
    try {
      assertThat(node.inputReader(UTF_8).lines().anyMatch("recovered"::equals)).isTrue();

      assertThat(failedRestart("10s")).contains("the node has responded");
    } finally {
      node.destroyForcibly();
    }
  }

  /** Uses up its file descriptors until its socket has failed to accept a request. */
  static final class ExhaustedNode {
    public static void main(String[] args) throws IOException {
      Path engine = Path.of(args[0]);
      RestartSocket socket =
          new RestartSocket(
              engine, (request, reply) -> reply.accept(Map.of("error", "the node has responded")));
      Thread acceptor =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().equals("swarm4j-restart"))
              .findFirst()
              .orElseThrow();
      List<FileInputStream> files = new ArrayList<>();
      List<SocketChannel> clients = new ArrayList<>();
      try (socket) {
        RestartSocket.ask(
            engine, Map.of(), Duration.ofSeconds(20)); // Loading classes needs descriptors.
        while (clients.size() < 20) {
          clients.add(SocketChannel.open(StandardProtocolFamily.UNIX));
        }
        openAll(files);
        // These connections take any descriptor that the JVM frees in the meantime.
        for (SocketChannel client : clients) {
          client.connect(UnixDomainSocketAddress.of(RestartSocket.beside(engine)));
        }
        while (acceptor.isAlive() && acceptor.getState() != Thread.State.TIMED_WAITING) {
          Thread.onSpinWait();
        }
        for (FileInputStream file : files) {
          file.close();
        }
        System.out.println("recovered");
        System.in.readAllBytes();
      }
    }

    private static void openAll(List<FileInputStream> files) {
      try {
        while (true) {
          files.add(new FileInputStream("/dev/null"));
        }
      } catch (IOException exhausted) {
        // The process has no file descriptor left.
      }
    }
  }
}
