package io.swarm4j.server.internal;

import io.swarm4j.Program;
import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.SwarmSocket;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.internal.runtime.ProgramImages;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code swarm4j up} command, which starts a single-node swarm on this machine and deploys
 * compose files to it.
 */
@Command(
    name = "up",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description =
        "Starts a swarm on this machine, deploys compose files as one stack, and runs both until"
            + " Ctrl-C or SIGTERM.")
public final class UpCommand implements Callable<Integer> {

  /**
   * How long to wait for the services to converge, which includes the time to pull their images.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Mixin private StackFiles files = new StackFiles();

  @Mixin private RuntimeOptions runtime = new RuntimeOptions();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Stores the state of the swarm in this directory. Without this option, the state is"
              + " deleted when the command exits.")
  private @Nullable Path data;

  @Option(
      names = "--engine",
      paramLabel = "SOCKET",
      description =
          "Serves the Docker Engine API on this Unix socket, for `docker` and other clients.")
  private @Nullable Path engine;

  @Option(
      names = "--jar",
      paramLabel = "IMAGE=FILE",
      description =
          "Runs the executable jar FILE in place of an image, as x-program does in a compose file."
              + " IMAGE is the name of the image, or of a service that uses it. A stack that"
              + " consists only of such programs needs no Docker Engine.")
  private Map<String, Path> jars = new LinkedHashMap<>();

  @Mixin private MonitorOptions monitor = new MonitorOptions();

  private final PrintStream out = System.out;

  @Override
  public Integer call() throws Exception {
    Stack stack = files.read();
    Map<String, Program> programs = new LinkedHashMap<>(files.programs());
    jars.forEach((image, jar) -> programs.put(image, Program.jar(jar)));
    Map<String, Program> byImage =
        stack == null ? programs : ProgramImages.byImage(stack, programs);
    if (stack != null
        && (runtime.lacksDefaultEngine()
            ? ProgramImages.canRunAny(stack, byImage)
            : !byImage.isEmpty() && areAllPrograms(stack, byImage))) {
      runtime.withoutEngineByDefault();
    }
    monitor.check();
    if (engine != null) {
      EngineApi.check(engine);
    }
    TemporaryFolder.sweep(runtime.engine(JvmImages.NONE));
    try (ShutdownSignal signal = new ShutdownSignal();
        TemporaryFolder folder = data == null ? TemporaryFolder.create() : null) {
      run(stack, byImage, folder == null ? Objects.requireNonNull(data) : folder.path(), signal);
    }
    return 0;
  }

  private static boolean areAllPrograms(Stack stack, Map<String, Program> programs) {
    List<String> images = programs.keySet().stream().map(ImageNames::normalized).toList();
    return stack.services().stream()
        .allMatch(
            service -> images.contains(ImageNames.normalized(service.task().container().image())));
  }

  private void run(
      @Nullable Stack stack, Map<String, Program> programs, Path directory, ShutdownSignal signal)
      throws Exception {
    SwarmNodeBuilder builder =
        SwarmNode.builder(directory).listen("127.0.0.1:0").publishOnLocalhost(true);
    programs.forEach(builder::image);
    if (stack != null && runtime.engine(JvmImages.NONE) == null) {
      builder.standIns(stack);
    }
    SwarmSocket forTasks = engine == null ? null : runtime.swarmSocket(directory, JvmImages.NONE);
    runtime.besideInstalledNode();
    runtime.applyTo(builder, directory, JvmImages.NONE, forTasks);
    try (SwarmNode node = builder.start()) {
      signal.interruptBy(node::close);
      if (!node.isMember()) {
        node.init();
      }
      runtime.warning(JvmImages.NONE).ifPresent(out::println);
      NodeSeat seat = NodeSeat.of(node);
      try (NodeMetrics metrics = new NodeMetrics(seat);
          AutoCloseable api =
              engine == null
                  ? () -> {}
                  : NodeSocket.serve(
                      engine, node, seat, metrics, runtime.engine(JvmImages.NONE), forTasks, out);
          AutoCloseable watched = monitor.serve(seat, metrics, out)) {
        // Do not deploy the stack if the user has already requested a shutdown. The request may
        // have arrived during startup, when there was no node to close yet.
        if (stack != null && !signal.isRequested()) {
          StackLaunch launch =
              new StackLaunch(node.swarm(), out, TIMEOUT, UnaryOperator.identity());
          launch.announce(stack, launch.deploy(stack).behind(), List.of());
        }
        out.println("Ctrl-C ends the swarm.");
        signal.await();
      }
    } catch (UnavailableException closed) {
      if (!signal.isRequested()) {
        throw closed;
      }
    }
  }
}
