package io.swarm4j.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.examples.harness.ChildJvm;
import io.swarm4j.examples.harness.CommandLoop;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.raft.internal.RaftLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes 6 MiB through each of three new JVMs, which have the default flags and failover time. */
@Tag("integration")
@Timeout(300)
class LargeWritesTest {
  private final List<Member> members = new ArrayList<>();
  @TempDir Path root;

  @AfterEach
  void killMembers() {
    members.forEach(Member::close);
  }

  @ParameterizedTest(name = "without {0}")
  @ValueSource(strings = {"TLS_AES_128_GCM_SHA256", "TLS_CHACHA20_POLY1305_SHA256"})
  void largeWritesCauseNoElection(String forbiddenCipher) throws IOException {
    List<String> addresses = freeAddresses();
    for (String address : addresses) {
      Member member = new Member(root, "m" + members.size());
      members.add(member);
      member.launch(address, String.join(",", addresses), forbiddenCipher);
    }
    askAll("ready");
    askAll("write 1");
    List<String> before = terms();

    askAll("write " + (6 << 20));

    askAll("write 2");
    assertThat(terms()).hasSize(3).isEqualTo(before);
  }

  private void askAll(String command) {
    List<CompletableFuture<String>> answers =
        members.stream().map(each -> each.ask(command)).toList();
    assertThat(answers).map(CompletableFuture::join).containsOnly("OK true");
  }

  /** Returns the Raft term that each member has stored. */
  private List<String> terms() throws IOException {
    List<String> terms = new ArrayList<>();
    for (Member member : members) {
      Path log = root.resolve(member.name()).resolve("raft");
      Path votes = log.resolve(RaftLog.groupIn(log).orElseThrow() + "/current/raft-meta");
      Files.readAllLines(votes).stream()
          .filter(line -> line.startsWith("term="))
          .forEach(terms::add);
    }
    return terms;
  }

  /** Returns three addresses whose port and the next port are free, below the ephemeral range. */
  private static List<String> freeAddresses() {
    return Stream.iterate(ThreadLocalRandom.current().nextInt(10_000, 19_000), port -> port + 3)
        .filter(port -> isFree(port) && isFree(port + 1))
        .limit(3)
        .map(port -> "127.0.0.1:" + port)
        .toList();
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  static final class Member extends ChildJvm {
    Member(Path root, String name) {
      super(
          List.of(),
          List.of("-Xmx1g"),
          Member.class,
          root.resolve(name),
          name,
          System.out::println);
    }

    void launch(String... arguments) throws IOException {
      start(List.of(arguments));
    }

    CompletableFuture<String> ask(String command) {
      return send(command);
    }

    public static void main(String[] args) throws IOException {
      Security.setProperty("jdk.tls.disabledAlgorithms", args[4]);
      try (SwarmNode node =
          SwarmNode.builder(Path.of(args[0]))
              .hostname(args[1])
              .listen(args[2])
              .members(List.of(args[3].split(",")))
              .secret("correct horse battery staple")
              .images(JvmImages.builder().image("idle", JvmTask::awaitStop).build())
              .start()) {
        CommandLoop.run(
            Runnable::run,
            words ->
                String.valueOf(
                    words[0].equals("ready")
                        ? isFormed(node)
                        : write(node, args[1], Integer.parseInt(words[1]))));
      }
    }

    private static boolean isFormed(SwarmNode node) {
      return node.swarm()
          .await(
              view -> view.nodes().stream().filter(each -> each.manager() != null).count() == 3,
              Duration.ofMinutes(2));
    }

    private static boolean write(SwarmNode node, String name, int size) {
      byte[] noise = new byte[size * 3 / 4];
      new Random(size).nextBytes(noise);
      Map<String, String> labels = Map.of("notes", Base64.getEncoder().encodeToString(noise));
      ServiceSpec spec =
          ServiceSpec.of(name + "-" + size, "idle").withReplicas(0).withLabels(labels);
      return node.swarm().services().create(spec).spec().labels().equals(labels);
    }
  }
}
