package io.swarm4j.programs.internal;

import io.swarm4j.NodeOptions;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.agent.internal.VolumeSites;
import io.swarm4j.internal.runtime.ProgramImages;
import io.swarm4j.internal.runtime.ProgramSpec;
import io.swarm4j.model.Check;
import io.swarm4j.model.Ip;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.os.internal.OwnedFolders;
import io.swarm4j.process.ProcessImages;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.process.internal.ProcessExtension;
import io.swarm4j.process.internal.TaskExtension;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Times;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a process runtime for each node, with the registered programs as its images. A node's
 * folder outlives its runtime, so that volumes survive a simulated power failure. Thread-safe.
 */
final class ProgramRuntimes implements ProgramImages.Runtimes {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramRuntimes.class);

  private final Map<String, ProgramSpec> programs;
  private final @Nullable Path directory;

  /** The networks of the running programs of all nodes, keyed by each of their addresses. */
  private final Map<Ip, TaskNetwork> peers = new ConcurrentHashMap<>();

  private final MountPoints mountPoints = new MountPoints();
  private @Nullable Path temporary;
  private @Nullable SlotDisks disks;
  private @Nullable Thread agentBuilder;

  /** The volumes of Compose projects, in the folder of the first node that got a runtime. */
  private @Nullable SharedVolumes shared;

  ProgramRuntimes(Map<String, ProgramSpec> programs, @Nullable Path directory) {
    this.programs = Netcat.addedTo(programs);
    this.directory = directory;
  }

  @Override
  public Runtime create(NodeOptions node, Time time, Loop loop) {
    Check.of("Program")
        .that(
            Times.isReal(time),
            "time",
            "virtual",
            "real time, because operating system processes cannot run on virtual time")
        .orThrow();
    prepareAgent(time);
    Path root = root();
    Path folder = root.resolve("node-" + URLEncoder.encode(node.name(), StandardCharsets.UTF_8));
    ProcessRuntime.Builder builder = ProcessRuntime.builder(time, folder).images(images());
    ProcessExtension.Installer.install(
        builder,
        new OfNode(
            time, node.name(), directory == null ? List.of(root) : List.of(), shared(folder)));
    return builder.build();
  }

  private synchronized SharedVolumes shared(Path nodeFolder) {
    if (shared == null) {
      shared =
          new SharedVolumes(
              nodeFolder.toAbsolutePath().resolve("volumes"), root().resolve("volume-users"));
    }
    return shared;
  }

  /** Builds the Java agent while the swarm starts, so that the first Java task need not wait. */
  private synchronized void prepareAgent(Time time) {
    if (agentBuilder == null
        && programs.values().stream()
            .anyMatch(program ->
                program.kind() != ProgramSpec.Kind.COMMAND && program.javaHome() == null)) {
      agentBuilder = time.newThreads("swarm-program-agent").newThread(ProgramRuntimes::buildAgent);
      agentBuilder.start();
    }
  }

  private static void buildAgent() {
    try {
      AgentJars.forJdk(JavaCommand.OWN_HOME);
    } catch (IOException unsupported) {
      LOG.debug("the Java agent cannot be built; each Java task will report that", unsupported);
    }
  }

  private synchronized SlotDisks disks() {
    if (disks == null) {
      disks = new SlotDisks(root().toAbsolutePath().resolve("slots"));
    }
    return disks;
  }

  private synchronized Path root() {
    if (directory != null) {
      return directory;
    }
    if (temporary == null) {
      try {
        temporary = Files.createTempDirectory("swarm4j-programs-");
      } catch (IOException failure) {
        throw new UnavailableException(
            "programs need a temporary folder; set java.io.tmpdir: " + failure, failure);
      }
    }
    return temporary;
  }

  private ProcessImages images() {
    ProcessImages.Builder images = ProcessImages.builder();
    programs.forEach((name, program) ->
        images.image(
            name,
            JavaCommand.words(program),
            image -> {
              image.args(program.args().toArray(String[]::new));
              program.ports().forEach(image::expose);
              image.env("LANG", "C.UTF-8");
              String path = System.getenv("PATH");
              if (path != null) {
                image.env("PATH", path);
              }
              program.env().forEach(image::env);
              if (program.stopSignal() != null) {
                image.stopSignal(program.stopSignal());
              }
            }));
    return images.build();
  }

  @Override
  public synchronized void close() {
    try {
      if (agentBuilder != null) {
        agentBuilder.join();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    if (temporary != null) {
      try {
        LocalFiles.deleteTree(temporary);
      } catch (IOException failure) {
        LOG.warn("the programs' temporary folder {} could not be deleted", temporary, failure);
      }
    }
  }

  private final class OfNode implements ProcessExtension {
    private final String node;
    private final List<Path> folders;
    private final SharedVolumes shared;
    private final ProgramHost host;

    OfNode(Time time, String node, List<Path> folders, SharedVolumes shared) {
      this.node = node;
      this.folders = folders;
      this.shared = shared;
      this.host =
          new ProgramHost(time, new Watchdog(), new ShortPaths(), peers, disks(), mountPoints);
    }

    @Override
    public void opened(Path memory) {
      List<Path> all = new ArrayList<>(folders);
      all.add(memory);
      all.add(OwnedFolders.record(memory));
      host.shortPaths().folder().ifPresent(all::add);
      host.guard().start(all);
    }

    @Override
    public TaskExtension extend(TaskContext task, Path folder) throws IOException {
      if (sharesVolumes(task)) {
        shared.use(node, task.service().task().container().mounts());
      }
      String image = ImageNames.normalized(task.service().task().container().image());
      return new ProgramTask(task, Objects.requireNonNull(programs.get(image)), folder, host);
    }

    @Override
    public Path volumes(boolean ofProject, Path own) {
      return ofProject ? shared.folder() : own;
    }

    @Override
    public Map<String, String> engineLabels() {
      // All nodes with this runtime belong to one embedded swarm, and so share one folder.
      return Map.of(VolumeSites.PROJECTS, "programs");
    }

    private static boolean sharesVolumes(TaskContext task) {
      return ComposeProject.includes(task.service()) && task.scope() == null;
    }

    @Override
    public void deleteVolume(String name) throws IOException {
      shared.delete(node, name);
    }

    @Override
    public Set<String> commands(String image) {
      ProgramSpec program = programs.get(ImageNames.normalized(image));
      Set<String> names = new HashSet<>(program == null ? Set.of() : program.commands().keySet());
      names.addAll(names.stream().map(Invocation::fileName).toList());
      return names;
    }

    @Override
    public boolean isMissing(String image) {
      ProgramSpec program = programs.get(ImageNames.normalized(image));
      return program != null && program.missing() != null;
    }

    @Override
    public void close() {
      host.guard().close();
      host.shortPaths().close();
    }
  }
}
