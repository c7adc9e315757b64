package io.swarm4j.examples.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.examples.TestBed;
import io.swarm4j.server.TemporaryFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Compares the resident memory and idle CPU usage of an installed Swarm4J manager and worker,
 * including their Docker Engines, with those of a manager and a worker in Docker's swarm mode. All
 * four hosts run the same number of containers at the same time. The containers and their shims are
 * not counted. The nodes' JVMs are sized as on a server with 1 GB of memory.
 */
final class FootprintBench {
  /**
   * The image of the benchmark's tasks. Docker and Swarm4J both contact the image's registry before
   * they start each task. The name therefore uses a registry address that refuses connections
   * immediately.
   */
  private static final String IMAGE = "127.0.0.1:1/customer";

  private static final List<String> SMALL_SERVER = List.of("env", "JDK_JAVA_OPTIONS=-XX:MaxRAM=1g");
  private static final int HOSTS = 4;
  private static final int CONTAINERS = 40;
  private static final int SETTLE_MILLIS = 30_000;
  private static final int SAMPLE_MILLIS = 10_000;
  private static final double TICKS_PER_SECOND = 100;

  private FootprintBench() {}

  static List<Measurement> run(Extent extent) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        TestBed bed = TestBed.up(HOSTS)) {
      String program = NodeBench.unpack(folder.path());
      if (!extent.smallest()) {
        TestBed.execute(List.of(program, "prepare"));
      }
      for (int host = 0; host < HOSTS; host++) {
        bed.docker(host, "tag", "swarm4j/customer", IMAGE);
      }
      bed.docker(2, "swarm", "init", "--advertise-addr", bed.address(2));
      String token = bed.docker(2, "swarm", "join-token", "-q", "worker");
      bed.docker(3, "swarm", "join", "--token", token, bed.address(2));
      try (InstalledNode manager = start(bed, 0, program, folder.path(), "init = true");
          InstalledNode worker =
              start(bed, 1, program, folder.path(), "role = worker\n" + manager.join("worker"));
          DockerSide ours =
              new DockerSide("unix://" + manager.socket(), bed.engine(0), "ours", IMAGE);
          DockerSide docker = new DockerSide(bed.engine(2), bed.engine(2), "reference", IMAGE)) {
        int each = extent.of(CONTAINERS, 1);
        ours.create(2 * each);
        docker.create(2 * each);
        return measure(bed, List.of(manager, worker), extent);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", stop);
    }
  }

  private static InstalledNode start(
      TestBed bed, int host, String program, Path folder, String entry) throws IOException {
    return InstalledNode.start(
        Stream.concat(SMALL_SERVER.stream(), bed.on(host, program).stream()).toList(),
        folder.resolve("n" + host),
        "docker-host = " + bed.engine(host),
        "data-plane = kernel",
        "advertise = " + bed.address(host),
        entry);
  }

  private static List<Measurement> measure(TestBed bed, List<InstalledNode> nodes, Extent extent)
      throws IOException, InterruptedException {
    List<Meter> meters = new ArrayList<>();
    for (int host = 0; host < HOSTS; host++) {
      Path file = Path.of(URI.create(bed.engine(host)).getPath()).resolveSibling("dockerd.pid");
      List<ProcessHandle> programs = new ArrayList<>();
      programs.add(ProcessHandle.of(Long.parseLong(Files.readString(file).strip())).orElseThrow());
      if (host < nodes.size()) {
        programs.add(nodes.get(host).process().toHandle());
      }
      meters.add(new Meter(programs, extent.samples()));
    }
    double[][] alone = new double[nodes.size()][extent.samples()];
    TimeUnit.MILLISECONDS.sleep(extent.of(SETTLE_MILLIS, 0));
    for (int sample = 0; sample < extent.samples(); sample++) {
      for (Meter meter : meters) {
        meter.begin();
      }
      TimeUnit.MILLISECONDS.sleep(extent.of(SAMPLE_MILLIS, 100));
      for (Meter meter : meters) {
        meter.end(sample);
      }
      for (int node = 0; node < nodes.size(); node++) {
        alone[node][sample] = megabytes(nodes.get(node).process().toHandle());
      }
    }
    List<Measurement> all = new ArrayList<>();
    for (int node = 0; node < nodes.size(); node++) {
      String name = "footprint: " + (node == 0 ? "manager" : "worker");
      Meter ours = meters.get(node);
      Meter docker = meters.get(nodes.size() + node);
      all.add(new Measurement(name, "MB", alone[node], false, node == 0 ? 170 : 120, ""));
      all.add(beside(name + " and engine", "MB", ours.memory, docker.memory));
      all.add(beside(name + " and engine, idle", "% of a core", ours.load, docker.load));
    }
    return all;
  }

  private static Measurement beside(String name, String unit, double[] ours, double[] docker) {
    return new Measurement(name, unit, ours, false, Measurement.NO_TARGET, "")
        .comparedWith(
            "Docker", new Measurement(name, unit, docker, false, Measurement.NO_TARGET, ""));
  }

  /**
   * Samples the memory and CPU usage of one host's programs and their child processes, such as
   * containerd.
   */
  private static final class Meter {
    private final List<ProcessHandle> programs;
    private final double[] memory;
    private final double[] load;
    private List<ProcessHandle> processes = List.of();
    private long ticks;
    private long begun;

    Meter(List<ProcessHandle> programs, int samples) {
      this.programs = programs;
      memory = new double[samples];
      load = new double[samples];
    }

    void begin() throws IOException {
      processes =
          programs.stream()
              .flatMap(program -> Stream.concat(Stream.of(program), program.children()))
              .toList();
      begun = System.nanoTime();
      ticks = ticks();
    }

    void end(int sample) throws IOException {
      double seconds = (System.nanoTime() - begun) / 1e9;
      load[sample] = 100 * (ticks() - ticks) / TICKS_PER_SECOND / seconds;
      for (ProcessHandle process : processes) {
        memory[sample] += megabytes(process);
      }
    }

    /**
     * Returns the CPU time of the processes in clock ticks. It includes children that have exited,
     * which accounts for short-lived commands such as nft and ip.
     */
    private long ticks() throws IOException {
      long sum = 0;
      for (ProcessHandle process : processes) {
        for (String line : lines(process, "stat")) {
          String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
          sum += Stream.of(fields).skip(11).limit(4).mapToLong(Long::parseLong).sum();
        }
      }
      return sum;
    }
  }

  static double megabytes(ProcessHandle process) throws IOException {
    return lines(process, "status").stream()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0)
        .sum();
  }

  /**
   * Returns the lines of a process's file in {@code /proc}, or an empty list if the process has
   * exited.
   */
  private static List<String> lines(ProcessHandle process, String file) throws IOException {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid(), file), ISO_8859_1);
    } catch (IOException unreadable) {
      if (unreadable instanceof NoSuchFileException || !process.isAlive()) {
        return List.of();
      }
      throw unreadable;
    }
  }
}
