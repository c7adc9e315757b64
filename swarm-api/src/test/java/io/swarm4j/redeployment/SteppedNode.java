package io.swarm4j.redeployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.internal.ForwardingRuntime;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An application with a node that runs containers. It executes one command for each line of its
 * input, and prints the answer.
 *
 * <p>Its arguments are the data directory, the address, the engine, the {@link Plane}, a {@link
 * Step} and an {@link End}.
 */
final class SteppedNode {
  /** The announced wait is so long that no test can pass because it has ended. */
  private static final Duration WAIT = Duration.ofHours(1);

  private static final Duration LIMIT = Duration.ofMinutes(1);
  static final int PORT = 8080;

  enum Plane {
    KERNEL,
    USER_SPACE
  }

  /** The moments at which the application can be ended. */
  enum Step {
    /** The builder has just returned the node. */
    STARTED,
    /** The runtime has found the containers, and the agent has not received them. */
    ADOPTING,
    /** The agent has just received the containers, and is about to open its session. */
    ADOPTED,
    /** The node is ready, and has received the command "end". */
    READY,
    /** After the command "end", {@code close()} has reached the runtime. */
    CLOSING,
    /** After the command "end", {@code detach} has reached the runtime. */
    DETACHING;

    boolean isOfStart() {
      return compareTo(READY) < 0;
    }
  }

  enum End {
    CLOSE,
    DETACH,
    KILL
  }

  private final CompletableFuture<SwarmNode> started = new CompletableFuture<>();
  private final Step step;
  private final End end;

  private SteppedNode(Step step, End end) {
    this.step = step;
    this.end = end;
  }

  public static void main(String[] args) throws IOException {
    SteppedNode application = new SteppedNode(Step.valueOf(args[4]), End.valueOf(args[5]));
    RuntimeFactory runtime =
        Plane.valueOf(args[3]) == Plane.KERNEL
            ? KernelDocker.on(EngineAddress.of(args[2]))
            : DockerRuntime.factory(docker -> docker.engine(EngineAddress.of(args[2])));
    Path data = Path.of(args[0]);
    SwarmNode node =
        SwarmNode.builder(data)
            .hostname(data.getFileName().toString())
            .listen(args[1] + ":2377")
            .runtime(application.withSteps(runtime))
            .start();
    application.started.complete(node);
    application.reach(Step.STARTED);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      System.out.println("answer " + application.execute(node, line.split(" ", -1)));
    }
  }

  private Object execute(SwarmNode node, String[] words) {
    return switch (words[0]) {
      case "init" -> {
        node.init();
        node.swarm().networks().apply(NetworkSpec.overlay("back"));
        node.swarm().services().apply(web(words[1]));
        yield node.joinToken(Node.NodeRole.WORKER);
      }
      case "join" -> node.join(words[1], words[2]).toString();
      case "ready" -> node.isReady();
      case "converged" -> node.swarm().services().await("web", LIMIT).isConverged();
      case "withdrawn" -> {
        View view = node.swarm().view();
        Task task = view.task(TaskId.parse(words[1]));
        yield task == null || !task.isDesiredAlive() || task.state().isTerminal();
      }
      default -> {
        end(step == Step.CLOSING ? End.CLOSE : step == Step.DETACHING ? End.DETACH : end);
        yield "ended";
      }
    };
  }

  private static ServiceSpec web(String image) {
    return ServiceSpec.of("web", image)
        .withMode(new ServiceMode.Global())
        .withNetwork("back")
        .withPort(PORT, 80)
        .withEnv("TASK", "{{.Task.ID}}")
        .withArgs("sh", "-c", "exec nc -ll -p 80 -e echo $TASK")
        .withRestart(RestartPolicy.DEFAULT.withDelay(Duration.ofMillis(100)))
        .withStopGrace(Duration.ofMillis(300));
  }

  /**
   * Ends the application on another thread, and returns when that thread has ended or must wait.
   */
  private void reach(Step reached) {
    if (reached == step) {
      Thread ending = new Thread(() -> end(end));
      ending.start();
      while (ending.getState() == Thread.State.RUNNABLE) {
        Thread.onSpinWait();
      }
    }
  }

  private void end(End how) {
    switch (how) {
      case CLOSE -> started.join().close();
      case DETACH -> started.join().detach(WAIT);
      case KILL -> {}
    }
    java.lang.Runtime.getRuntime().halt(0);
  }

  private RuntimeFactory withSteps(RuntimeFactory factory) {
    return new RuntimeFactory() {
      @Override
      public @Nullable NodeNetwork network() {
        return factory.network();
      }

      @Override
      public io.swarm4j.agent.Runtime create(NodeOptions node, Time time, Loop loop) {
        return new ForwardingRuntime(factory.create(node, time, loop)) {
          @Override
          public CompletionStage<List<Container>> recover() {
            CompletionStage<List<Container>> found =
                super.recover()
                    .thenCombineAsync(
                        started,
                        (containers, self) -> {
                          reach(Step.ADOPTING);
                          return containers;
                        });
            Callbacks.thenRun(
                found, () -> loop.execute(() -> loop.execute(() -> reach(Step.ADOPTED))));
            return found;
          }

          @Override
          public void close() {
            reach(Step.CLOSING);
            super.close();
          }

          @Override
          public void detach() {
            reach(Step.DETACHING);
            super.detach();
          }
        };
      }
    };
  }
}
