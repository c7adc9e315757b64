package io.swarm4j.junit;

import io.swarm4j.Faults;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.sim.FaultScript;
import io.swarm4j.time.AdjustableTime;
import io.swarm4j.time.VirtualTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One invocation of a {@link SwarmTest} method with a simulated swarm that is determined by one
 * seed.
 */
final class SimulatedRun extends SwarmRun<SimulatedSwarm> {
  private final long seed;

  /** Whether this is the first run of its test, which alone prints the stack's warnings. */
  private final boolean isFirst;

  SimulatedRun(SwarmTest test, long seed, boolean isFirst) {
    super(test);
    this.isFirst = isFirst;
    this.seed = seed;
  }

  @Override
  String name() {
    return "seed " + seed;
  }

  @Override
  SimulatedSwarm start(ExtensionContext context) {
    Optional<StackFile> stack = StackFile.of(test(), context.getRequiredTestClass(), false, false);
    SimulatedSwarm.Builder builder =
        SimulatedSwarm.builder().managers(test().managers()).workers(test().workers()).seed(seed);
    setup(test()).simulated(builder);
    SimulatedSwarm started = builder.start();
    try {
      List<String> warnings = stack.map(file -> file.deploy(started.swarm())).orElse(List.of());
      if (isFirst) {
        StackFile.print(warnings);
      }
      stack.ifPresent(file -> file.await(started.swarm()));
      return started;
    } catch (RuntimeException failure) {
      try (started) {
        failure.addSuppressed(new Timeline(started, context));
      }
      throw failure;
    }
  }

  @Override
  void close(SimulatedSwarm running) {
    running.close();
  }

  @Override
  List<Class<?>> types() {
    return List.of(
        Swarm.class,
        SimulatedSwarm.class,
        FaultScript.class,
        VirtualTime.class,
        Faults.class,
        AdjustableTime.class);
  }

  @Override
  Map<Class<?>, Supplier<Object>> parameters(SimulatedSwarm running) {

    return Map.of(
        Swarm.class,
        running::swarm,
        SimulatedSwarm.class,
        () -> running,
        FaultScript.class,
        running::faults,
        VirtualTime.class,
        () -> running.cluster().time());
  }

  /**
   * Checks the invariants a final time if the test has passed. If the test has failed, attaches the
   * seed and the latest events to the failure.
   */
  @Override
  void finish(SimulatedSwarm running, ExtensionContext context) {
    Throwable failure = context.getExecutionException().orElse(null);
    if (failure == null) {
      running.check();
      return;
    }
    failure.addSuppressed(new Timeline(running, context));
    context.publishReportEntry(
        Map.of(
            "swarm4j.seed", Long.toString(seed),
            "swarm4j.timeline", String.join("\n", running.trace().newest())));
  }

  /** Runs the dynamic tests one at a time, because a simulated swarm has only one thread. */
  @Override
  synchronized void runDynamic(ExtensionContext dynamic, Invocation<Void> code) throws Throwable {
    ExtensionContext factory = Contexts.withClass(dynamic);
    SimulatedSwarm running = swarm(factory);
    try {
      code.proceed();
      running.check();
    } catch (Throwable failure) {
      failure.addSuppressed(new Timeline(running, factory));
      throw failure;
    }
  }

  /**
   * A suppressed exception whose message lists the latest events in the swarm of a failed test, and
   * explains how to repeat the run.
   */
  private static final class Timeline extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Timeline(SimulatedSwarm swarm, ExtensionContext context) {
      super(
          "what happened last in the swarm, up to "
              + swarm.elapsed()
              + " of virtual time:\n    "
              + String.join("\n    ", swarm.trace().newest())
              + "\n  run it again with -Dswarm4j.seed="
              + swarm.seed()
              + " and the test "
              + context.getRequiredTestClass().getSimpleName()
              + "#"
              + context.getRequiredTestMethod().getName(),
          null,
          false,
          false);
    }
  }
}
