package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Call;
import io.swarm4j.Swarm;
import io.swarm4j.model.Node;
import io.swarm4j.node.TestCluster;
import io.swarm4j.store.internal.queue.RequestTable;
import io.swarm4j.testing.TestJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Runs three Spring members as processes, whose job writes a ledger outside the cluster. */
@Tag("slow")
@Tag("jvms")
@Timeout(900)
class ClusterQueueTest {
  private static final int BATCH = 1_000;

  @TempDir Path root;

  private final List<String> addresses = TestCluster.freeAddresses(3);
  private final Process[] members = new Process[3];
  private int enqueued;

  /** The application. It answers each line of its input with one line that begins with "=". */
  static class Shop {
    @Job(parameters = "number")
    void mail(Call call, int number) throws IOException {
      Files.writeString(
          Path.of(System.getProperty("ledger")),
          number + " " + call.key() + "\n",
          StandardOpenOption.APPEND);
    }

    public static void main(String[] args) {
      try (var context =
          new AnnotationConfigApplicationContext(
              Shop.class, SwarmClusterAutoConfiguration.class, SwarmAutoConfiguration.class)) {
        ClusterTroubles troubles = context.getBean(ClusterTroubles.class);
        TestCluster.await(() -> troubles.now().isEmpty(), troubles::now);
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
            .lines()
            .forEach(line -> System.out.println("=" + answer(context.getBean(Swarm.class), line)));
      }
    }

    private static Object answer(Swarm swarm, String command) {
      return switch (command) {
        case "leader" ->
            swarm.nodes().list().stream()
                .filter(node -> node.manager() != null && node.manager().leader())
                .map(Node::hostname)
                .findFirst()
                .orElseThrow();
        case "drain" ->
            swarm.await(view -> RequestTable.of(view, "").count() == 0, Duration.ofMinutes(5));
        default -> {
          int from = Integer.parseInt(command);
          IntStream.range(from, from + BATCH)
              .mapToObj(number ->
                  swarm
                      .jobs()
                      .enqueueAsync("mail", Map.of("number", "" + number))
                      .toCompletableFuture())
              .toList()
              .forEach(CompletableFuture::join);
          yield swarm.jobs().queues().size();
        }
      };
    }
  }

  private void start(int index, int version) throws IOException {
    members[index] =
        TestJvm.of(Shop.class)
            .options(
                "-Dledger=" + root.resolve("ledger"),
                "-Dspring.application.version=" + version,
                "-Dswarm4j.cluster.members=" + String.join(",", addresses),
                "-Dswarm4j.cluster.secret=" + TestCluster.SECRET,
                "-Dswarm4j.cluster.failover=20s",
                "-Dswarm4j.cluster.listen=" + addresses.get(index),
                "-Dswarm4j.cluster.hostname=m" + index,
                "-Dswarm4j.data-directory=" + root.resolve("m" + index))
            .process()
            .redirectErrorStream(true)
            .redirectOutput(root.resolve(index + ".out").toFile())
            .start();
  }

  private List<String> lines(String file) {
    try {
      return Files.readAllLines(root.resolve(file));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private String ask(int index, Object command) throws IOException {
    Supplier<List<String>> answers =
        () -> lines(index + ".out").stream().filter(line -> line.startsWith("=")).toList();
    int known = answers.get().size();
    members[index].outputWriter().append(command + "\n").flush();
    while (answers.get().size() == known) {
      int done = lines("ledger").size();
      TestCluster.await(
          () -> answers.get().size() > known || lines("ledger").size() > done + 100,
          () -> lines(index + ".out"));
    }
    return answers.get().get(known).substring(1);
  }

  private void enqueueAt(int index) throws IOException {
    assertThat(ask(index, enqueued)).as("the number of queues with a backlog").isEqualTo("1");
    enqueued += BATCH;
  }

  @AfterEach
  void killAll() {
    Stream.of(members)
        .filter(Objects::nonNull)
        .map(Process::destroyForcibly)
        .toList()
        .forEach(member -> member.onExit().join());
  }

  @Test
  void noRequestIsLostInARollingDeploymentTheLeadersDeathAndAStopOfAll() throws Exception {
    Files.createFile(root.resolve("ledger"));
    for (int index = 0; index < 3; index++) {
      start(index, 1);
    }
    for (int index = 0; index < 3; index++) {
      ask(index, "leader");
    }
    for (int index = 0; index < 3; index++) {
      enqueueAt(index);
      members[index].getOutputStream().close();
      members[index].waitFor();
      start(index, 2);
      ask(index, "leader");
    }

    int leader = Integer.parseInt(ask(0, "leader").substring(1));
    enqueueAt(leader);
    members[leader].destroyForcibly().waitFor();
    start(leader, 2);

    enqueueAt(leader);
    killAll();
    for (int index = 0; index < 3; index++) {
      start(index, 2);
    }
    // The leases of the killed members expire only 30 s after this election.
    ask(0, "leader");

    assertThat(ask(0, "drain")).isEqualTo("true");
    List<String[]> attempts =
        lines("ledger").stream().distinct().map(line -> line.split(" ", 2)).toList();
    assertThat(attempts.stream().map(words -> Integer.valueOf(words[0])).sorted().toList())
        .isEqualTo(IntStream.range(0, 5_000).boxed().toList());
    assertThat(attempts.stream().map(words -> words[1]).distinct().count()).isEqualTo(5_000);
  }
}
