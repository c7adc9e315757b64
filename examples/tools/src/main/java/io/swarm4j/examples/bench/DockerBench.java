package io.swarm4j.examples.bench;

import com.sun.management.OperatingSystemMXBean;
import io.swarm4j.Swarm;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.examples.TestBed;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * Compares Swarm4J with Docker's swarm mode by running the same docker commands against each,
 * alternately and on the same Docker Engine. The results are Swarm4J's times divided by Docker's.
 * Each step is timed from the command until all tasks are running or their containers have stopped.
 * Plain calls of the engine show the least time that any orchestrator needs. {@link RecoveryBench}
 * adds the steps that need a second host.
 */
final class DockerBench {
  private static final String BED_NAME = "docker-bench";

  private static final int[] SIZES = {1, 50};
  private static final int WARM_UP = 20;
  private static final int MANY = 50;
  private static final int IDLE_SAMPLES = 3;
  private static final int IDLE_MILLIS = 10_000;

  private DockerBench() {}

  static List<Measurement> run(Extent extent) {
    List<Measurement> all = onOneEngine(extent);
    if (NodeBench.archive().isPresent()) {
      all.addAll(RecoveryBench.run(extent));
    } else {
      System.err.println(
          "bench docker: the crashed task, the drain and the lost node were not measured,"
              + " because they need the server archive; build it with ./mvnw package");
    }
    return all;
  }

  private static List<Measurement> onOneEngine(Extent extent) {
    try (BenchFolder folder = BenchFolder.make();
        TestBed bed = TestBed.up(1);
        Swarm swarm =
            Swarm.builder()
                .name(BED_NAME)
                .addresses(bed.addresses())
                .runtime(bed.runtimes(BED_NAME))
                .start();
        EngineApi api =
            EngineApi.of(swarm, "m1").unixSocket(folder.path().resolve("m1.sock")).start();
        DockerSide reference = new DockerSide(bed.engine(0), bed.engine(0), "reference");
        DockerSide ours = new DockerSide(api.hosts().get(0).toString(), bed.engine(0), "ours");
        EngineAlone alone = new EngineAlone(bed.engine(0), DockerSide.IMAGE)) {
      bed.docker(0, "tag", "swarm4j/customer", DockerSide.IMAGE);
      bed.docker(0, "swarm", "init", "--advertise-addr", "lo");
      int[] sizes = extent.smallest() ? new int[] {1} : SIZES;
      if (!extent.smallest()) {
        round(WARM_UP, reference, new Stopwatch("Docker's warm-up"));
        round(WARM_UP, ours, new Stopwatch("Swarm4J's warm-up"));
      }
      Stopwatch docker = new Stopwatch("Docker");
      Stopwatch swarm4j = new Stopwatch("Swarm4J");
      Stopwatch engine = new Stopwatch("the bare engine");
      for (int size : sizes) {
        List<Runnable> sides =
            Arrays.asList(
                () -> round(size, reference, docker),
                () -> round(size, ours, swarm4j),
                () -> round(size, alone, engine));
        for (int i = 0; i < extent.samples(); i++) {
          sides.forEach(Runnable::run);
          Collections.rotate(sides, 1);
        }
      }
      List<Measurement> all = new ArrayList<>(swarm4j.comparedWith(docker, 0.8));
      all.addAll(swarm4j.comparedWith(engine, 1.05));
      bed.docker(0, "swarm", "leave", "--force");
      all.addAll(idle(ours, extent));
      return all;
    }
  }

  /**
   * Times the creation, update and removal of a service. The round leaves the engine empty, because
   * each container makes the start of the next one slower.
   */
  private static void round(int size, DockerSide side, Stopwatch watch) {
    watch.time(step("create", size), () -> side.create(size));
    watch.time(step("update", size), () -> side.update(size));
    watch.time(step("remove", size), side::remove);
    side.awaitDeletedContainers();
  }

  private static void round(int size, EngineAlone engine, Stopwatch watch) {
    watch.time(step("create", size), () -> engine.create(size));
    watch.time(step("update", size), engine::replace);
    engine.remove();
  }

  private static String step(String action, int size) {
    return "docker: " + action + " " + size + (size == 1 ? " replica" : " replicas");
  }

  /**
   * Measures the CPU usage of this JVM, which contains the manager and the agent, first without
   * containers and then with idle ones.
   */
  private static List<Measurement> idle(DockerSide ours, Extent extent) {
    int many = extent.of(MANY, 2);
    Measurement alone = idleBeside(0, extent);
    ours.create(many);
    Measurement beside = idleBeside(many, extent);
    ours.remove();
    return List.of(alone, beside);
  }

  private static Measurement idleBeside(int containers, Extent extent) {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    double[] percent = new double[extent.of(IDLE_SAMPLES, 1)];
    int millis = extent.of(IDLE_MILLIS, 100);
    System.err.println("docker: idle beside " + containers + " containers");
    try {
      Thread.sleep(extent.of(5_000, 100)); // Let the activity from the start subside.
      for (int i = 0; i < percent.length; i++) {
        long before = system.getProcessCpuTime();
        Thread.sleep(millis);
        percent[i] = 100.0 * (system.getProcessCpuTime() - before) / (millis * 1e6);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    return new Measurement(
        "docker: idle beside " + containers + " containers", "% of a core", percent, false, 1, "");
  }
}
