import io.swarm4j.agent.Container;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tests that cgroup v2 enforces the limits of host processes. The arguments are the control group
 * of this JVM and a folder for the runtime.
 */
public final class Limits {
  private static final Ids IDS = new Ids(Chance.unpredictable());
  private static final String USE_MEMORY = "dd if=/dev/zero of=/dev/null bs=32M count=1";
  private static final String USE_PROCESSES = "for i in 1 2 3 4 5 6 7 8; do sleep 1000 & done";
  private static final String USE_CPU =
      "until grep 'nr_throttled [1-9]' /sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)/cpu.stat;"
          + " do :; done";

  public static void main(String[] args) throws Exception {
    try (ProcessRuntime runtime =
        ProcessRuntime.builder(new RealTime(), Path.of(args[1])).build()) {
      String version = runtime.describe().engineLabels().get(ProcessRuntime.LIMITS_LABEL);
      check("the version of the control groups", version, "v2");
      check("the exit code within 64 MiB", run(runtime, USE_MEMORY, 1, 64, 0).code(), 0);
      check("the end with 16 MiB", run(runtime, USE_MEMORY, 1, 16, 0).message(), "out of memory");
      check("the exit code within 20 processes", run(runtime, USE_PROCESSES, 1, 64, 20).code(), 0);
      check("the exit code with 5 processes", run(runtime, USE_PROCESSES, 1, 64, 5).code(), 2);
      check("the exit code after throttling", run(runtime, USE_CPU, 0.1, 64, 0).code(), 0);
    }
    try (Stream<Path> files = Files.list(Path.of(args[0]))) {
      List<Path> groups = files.filter(Files::isDirectory).map(Path::getFileName).toList();
      check("the list of remaining groups", groups, List.of(Path.of("swarm4j-node")));
    }
  }

  private static Container.Exit run(
      ProcessRuntime runtime, String script, double cpus, long mebibytes, int processes)
      throws Exception {
    TaskSpec spec =
        TaskSpec.builder()
            .container(ContainerSpec.of("process").withCommand(List.of("dash", "-c", script)))
            .resources(
                new ResourceRequirements(Resources.of(cpus, mebibytes << 20), null, processes))
            .build();
    ServiceSpec service = ServiceSpec.builder().name("test").task(spec).build();
    Task task =
        TaskBuilder.builder()
            .id(IDS.task())
            .serviceId(IDS.service())
            .specVersion(1)
            .slot(new SlotKey.Numbered(1))
            .nodeId(IDS.node())
            .desiredState(TaskState.RUNNING)
            .status(TaskStatus.of(TaskState.ASSIGNED, Instant.EPOCH, "assigned"))
            .build();
    Container process =
        runtime.create(
            new TaskContext(
                task, service, "test", Map.of(), "test", List.of(), NameResolver.NONE, "127.0.0.1", null, false, List.of()));
    await(process.prepare());
    await(process.start());
    Container.Exit exit = await(process.exit());
    await(process.remove());
    return exit;
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static void check(String subject, Object actual, Object expected) {
    if (!expected.equals(actual)) {
      throw new AssertionError(subject + " is " + actual + " instead of " + expected);
    }
    System.out.println("ok: " + subject + " is " + actual);
  }
}
