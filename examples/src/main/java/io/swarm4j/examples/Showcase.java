package io.swarm4j.examples;

import io.swarm4j.StackConvergence;
import io.swarm4j.Swarm;
import io.swarm4j.compose.Stack;
import io.swarm4j.examples.terminal.PlainProgress;
import io.swarm4j.examples.terminal.Reasons;
import io.swarm4j.examples.terminal.Screen;
import io.swarm4j.examples.terminal.StateTable;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.server.internal.StackLaunch;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deploys a stack on an embedded swarm and displays the swarm's state until the user presses
 * Ctrl-C.
 */
final class Showcase {
  /**
   * How long to wait for a stack of Java tasks, which start immediately. Containers get a longer
   * limit, because their images may have to be pulled first.
   */
  private static final Duration CODE_LIMIT = Duration.ofSeconds(10);

  private static final Duration CONTAINER_LIMIT = Duration.ofMinutes(1);
  private static final long REDRAW_MILLIS = 250;
  private static final long LAST_DRAWING_SECONDS = 2;

  private final PrintStream out;
  private final Apis.Endpoints apis;
  private final @Nullable TestBed bed;
  private final CountDownLatch shutdownRequested = new CountDownLatch(1);
  private final CountDownLatch drawn = new CountDownLatch(1);

  /**
   * Creates a showcase that prints to {@code out}.
   *
   * @param apis the addresses on which the Engine API is served
   * @param bed the Docker hosts of the nodes, which are closed with the swarm, or null for none
   */
  Showcase(PrintStream out, Apis.Endpoints apis, @Nullable TestBed bed) {
    this.out = out;
    this.apis = apis;
    this.bed = bed;
  }

  /**
   * Starts the swarm, deploys the stack, and displays their state until the JVM shuts down.
   *
   * @param stack the stack to deploy, or null for none
   * @param pages the URL paths to suggest to the user for the published ports
   * @return the exit code of the command
   */
  int run(Swarm.Builder builder, @Nullable Stack stack, List<String> pages) throws Exception {
    long start = System.nanoTime();
    Swarm swarm = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(swarm), "examples-end"));
    out.printf(
        Locale.ROOT,
        "swarm of %d nodes started in %d ms%n",
        swarm.nodes().list().size(),
        (System.nanoTime() - start) / 1_000_000);
    try (AutoCloseable progress = Screen.isTerminal() ? () -> {} : PlainProgress.of(swarm, out);
        Apis open = Apis.start(swarm, apis, bed, out)) {
      if (stack != null) {
        List<String> behind = deploy(swarm, stack).behind();
        launch(swarm).announce(stack, behind, pages);
      }
      out.println("Press Ctrl-C to stop the swarm.");
      out.println();
      watch(swarm);
    } catch (UnavailableException closed) {
      if (shutdownRequested.getCount() > 0) {
        throw closed;
      }
    } finally {
      drawn.countDown();
    }
    return 0;
  }

  /** Deploys a stack and prints the outcome for each of its services. */
  StackConvergence deploy(Swarm swarm, Stack stack) {
    return launch(swarm).deploy(stack);
  }

  private StackLaunch launch(Swarm swarm) {
    return new StackLaunch(swarm, out, bed == null ? CODE_LIMIT : CONTAINER_LIMIT, this::sentence);
  }

  private String sentence(String outcome) {
    String brief = Reasons.brief(outcome);
    return bed == null && brief.contains("no such image")
        ? brief + "; to run container images, add --runtime docker"
        : brief;
  }

  private void watch(Swarm swarm) throws InterruptedException {
    if (!Screen.isTerminal()) {
      shutdownRequested.await();
      return;
    }
    Screen screen = Screen.of(out);
    do {
      screen.draw(StateTable.lines(swarm.view(), Instant.now(), true));
    } while (!shutdownRequested.await(REDRAW_MILLIS, TimeUnit.MILLISECONDS));
  }

  private void end(Swarm swarm) {
    shutdownRequested.countDown();
    try {
      drawn.await(LAST_DRAWING_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
    long start = System.nanoTime();
    swarm.close();
    if (bed != null) {
      bed.close();
    }
    out.printf(Locale.ROOT, "%nswarm stopped in %d ms%n", (System.nanoTime() - start) / 1_000_000);
  }
}
