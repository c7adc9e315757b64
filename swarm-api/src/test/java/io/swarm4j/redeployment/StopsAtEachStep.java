package io.swarm4j.redeployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.swarm4j.redeployment.SteppedNode.End;
import io.swarm4j.redeployment.SteppedNode.Plane;
import io.swarm4j.redeployment.SteppedNode.Step;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Polling;
import io.swarm4j.testing.TestJvm;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ends a worker at each step of its start and of its end, in each way. The routing mesh of the
 * manager's host must then lose no request, and the worker's container must either run with its
 * network or have been withdrawn.
 */
@Tag("integration")
@Tag("engines")
abstract class StopsAtEachStep {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @TempDir Path root;
  private final DockerHosts hosts;
  private final Plane plane;
  private final List<Process> processes = new ArrayList<>();
  private Application manager;

  StopsAtEachStep(DockerHosts hosts, Plane plane) {
    this.hosts = hosts;
    this.plane = plane;
  }

  @AfterEach
  void kill() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @TestFactory
  Stream<DynamicTest> eachContainerAnswersOrIsWithdrawn() throws IOException {
    manager = start(0, Step.READY, End.KILL);
    String token =
        manager.ask(
            "init " + hosts.host(0).docker("image", "inspect", "-f", "{{.Id}}", "swarm4j/base"));
    Application first = start(1, Step.READY, End.DETACH);
    first.ask("join " + token + " " + hosts.host(0).address() + ":2377");
    first.end();
    List<DynamicTest> rows = new ArrayList<>();
    for (Step step : Step.values()) {
      for (End end : End.values()) {
        rows.add(dynamicTest(end + " when " + step, () -> check(End.DETACH, step, end)));
      }
      if (step.isOfStart()) {
        rows.add(
            dynamicTest(
                "CLOSE when " + step + " after a kill", () -> check(End.KILL, step, End.CLOSE)));
      }
    }
    return rows.stream();
  }

  /**
   * Checks one row of the table.
   *
   * @param former how the previous process ends, if the step belongs to the start
   */
  private void check(End former, Step step, End end) throws IOException {
    Application worker = step.isOfStart() ? start(1, Step.READY, former) : start(1, step, end);
    Polling.until(
        "a ready worker",
        () ->
            worker.ask("ready").equals("true")
                && manager.ask("converged").equals("true")
                && tasks().size() == 1);
    String task = tasks().get(0);
    Polling.until("the task in the mesh", () -> answers().contains(task));

    worker.end();
    if (step.isOfStart()) {
      start(1, step, end).awaitExit();
    }

    if (step == Step.CLOSING
        || (end == End.CLOSE
            && (step == Step.READY || (former == End.KILL && step != Step.STARTED)))) {
      assertThat(tasks()).as("the running tasks").isEmpty();
    } else if (end != End.CLOSE || step == Step.ADOPTING || step == Step.DETACHING) {
      assertThat(tasks()).as("the running tasks").containsExactly(task);
    }
    if (tasks().isEmpty()) {
      Polling.until("the withdrawal", () -> manager.ask("withdrawn " + task).equals("true"));
    } else if (plane == Plane.KERNEL) {
      assertThat(hosts.host(1).shell("ip -o link")).contains("s4jb", "s4jx");
      Polling.until(
          "an answer or the withdrawal",
          () -> answers().contains(task) || manager.ask("withdrawn " + task).equals("true"));
    }
    Polling.until("a mesh that loses no request", () -> !answers().contains(""));
  }

  /** Returns the ids of the tasks whose containers run on the worker's host. */
  private List<String> tasks() {
    return hosts
        .host(1)
        .docker("ps", "--format={{.Label \"com.docker.swarm.task.id\"}}")
        .lines()
        .toList();
  }

  /**
   * Returns the answers to several requests at the manager's host. A lost request yields an empty
   * string.
   */
  private Set<String> answers() {
    Set<String> answers = new HashSet<>();
    for (int i = 0; i < 12 && !answers.contains(""); i++) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(hosts.host(0).address(), SteppedNode.PORT), 2_000);
        socket.setSoTimeout(2_000);
        answers.add(new String(socket.getInputStream().readAllBytes(), UTF_8).strip());
      } catch (IOException lost) {
        answers.add("");
      }
    }
    return answers;
  }

  private Application start(int number, Step step, End end) throws IOException {
    if (number == 1) {
      processes.stream().skip(1).forEach(former -> former.destroyForcibly().onExit().join());
    }
    Host host = hosts.host(number);
    Process process =
        TestJvm.of(SteppedNode.class)
            .under(List.of("nsenter", "--net=" + host.network()))
            .arguments(
                root.resolve(host.name()).toString(),
                host.address(),
                host.uri(),
                plane.name(),
                step.name(),
                end.name())
            .process()
            .redirectErrorStream(true)
            .start();
    processes.add(process);
    return new Application(process, host.name());
  }

  /** A running {@link SteppedNode}, whose log becomes part of the test's output. */
  private static final class Application {
    private final Process process;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    Application(Process process, String name) {
      this.process = process;
      new Thread(() -> process.inputReader(UTF_8).lines().forEach(line -> receive(name, line)))
          .start();
    }

    private void receive(String name, String line) {
      if (line.startsWith("answer ")) {
        answers.add(line.substring("answer ".length()));
      } else {
        System.out.println(name + ": " + line);
      }
    }

    private void send(String command) {
      PrintStream input = new PrintStream(process.getOutputStream(), true, UTF_8);
      input.println(command);
    }

    String ask(String command) {
      send(command);
      Polling.until("an answer", () -> !answers.isEmpty());
      return answers.remove();
    }

    void end() {
      send("end");
      awaitExit();
    }

    void awaitExit() {
      assertThat(process.onExit())
          .succeedsWithin(LIMIT)
          .extracting(Process::exitValue)
          .isEqualTo(0);
    }
  }
}
