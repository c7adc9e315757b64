package io.swarm4j.examples.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.examples.TestBed;
import java.io.IOException;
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
 * not counted.
 */
final class FootprintBench {

  private static final int CONTAINERS = 40;
  private static final int SETTLE_MILLIS = 30_000;
  private static final int SAMPLE_MILLIS = 10_000;
  private static final double TICKS_PER_SECOND = 100;

  private FootprintBench() {}

  static List<Measurement> run(Extent extent) {
    return TwoSwarms.compare(
        extent,
        swarms -> {
          int each = extent.of(CONTAINERS, 1);
          swarms.ours().create(2 * each);
          swarms.docker().create(2 * each);
          return measure(swarms.bed(), swarms.nodes(), extent);
        });
  }

  private static List<Measurement> measure(TestBed bed, List<InstalledNode> nodes, Extent extent)
      throws IOException, InterruptedException {
    List<Meter> meters = new ArrayList<>();
    for (int host = 0; host < TwoSwarms.HOSTS; host++) {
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
