package io.swarm4j.examples.bench;

import io.swarm4j.examples.ExamplesHome;
import io.swarm4j.examples.TestBed;
import io.swarm4j.server.internal.TemporaryFolder;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Measures how quickly a node becomes ready and how quickly it answers the docker CLI. The node is
 * installed from the server archive and set up with {@code swarm4j prepare}. The nodes run on a
 * test bed host, where all ports are free.
 */
final class NodeBench {
  private static final String PROCESSES = "runtime = process";
  private static final String INIT = "init = true";
  private static final int SERVICES = 500;
  private static final String SERVICE =
      """
      {"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "web"},
        "Placement": {"Constraints": ["node.labels.place==none"]}}}
      """;

  private final Map<String, List<InstalledNode>> starts = new LinkedHashMap<>();
  private final List<String> program;
  private final Path folder;

  private NodeBench(List<String> program, Path folder) {
    this.program = program;
    this.folder = folder;
  }

  /** Returns the most recently built server archive, if there is one. */
  static Optional<File> archive() {
    Path target = ExamplesHome.file("../swarm-api/server/target");
    return Stream.of(target, target.resolve("quick"), target.resolve("full"))
        .map(each -> each.toFile().listFiles())
        .filter(Objects::nonNull)
        .flatMap(Stream::of)
        .filter(file -> file.getName().matches(".*(?<!-image)\\.tar\\.gz"))
        .max(Comparator.comparingLong(File::lastModified));
  }

  static List<Measurement> run(Extent extent) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        TestBed bed = TestBed.up(2)) {
      NodeBench bench = new NodeBench(bed.on(0, install(folder.path())), folder.path());
      for (int i = 0; i < extent.samples(); i++) {
        bench.alone(i, bed);
      }
      bench.used(extent);
      bench.withOthers(extent.samples());
      List<Measurement> all = new ArrayList<>(bench.figures());
      all.addAll(new CliBench(bed).run(() -> bench.start("cli", containers(bed)), extent));
      return all;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Unpacks and prepares the server archive, and returns the path of its {@code bin/swarm4j}. */
  static String install(Path folder) {
    String program = unpack(folder);
    TestBed.execute(List.of(program, "prepare"));
    return program;
  }

  /** Unpacks the server archive into a folder and returns the path of its {@code bin/swarm4j}. */
  static String unpack(Path folder) {
    String archive = archive().orElseThrow().toString();
    String program = folder.resolve("bin/swarm4j").toString();
    TestBed.execute(List.of("tar", "-xzf", archive, "-C" + folder, "--strip-components=1"));
    return program;
  }

  private void alone(int sample, TestBed bed) throws IOException {
    measure("new swarm", "p" + sample, PROCESSES, listen(1), INIT);
    measure("only manager, restart", "p" + sample, PROCESSES, listen(1));
    measure("new swarm, containers", "c" + sample, containers(bed));
  }

  /**
   * Measures how long a manager takes to restart after many writes. The writes repeatedly create
   * and remove a service, which fills the manager's log and history.
   */
  private void used(Extent extent) throws IOException {
    try (InstalledNode node = start("used", PROCESSES, listen(1), INIT)) {
      for (int i = 0; i < extent.of(SERVICES, 2); i++) {
        InstalledNode.ask(node.socket(), "POST /services/create", SERVICE);
        InstalledNode.ask(node.socket(), "DELETE /services/web", "");
      }
    }
    for (int i = 0; i < extent.samples(); i++) {
      measure("restart after 1,000 writes", "used", PROCESSES, listen(1));
    }
  }

  /** Returns the settings of a node that founds a swarm with containers on the first host. */
  static String[] containers(TestBed bed) {
    return new String[] {
      "docker-host = " + bed.engine(0), "data-plane = kernel", "advertise = " + bed.address(0), INIT
    };
  }

  private void withOthers(int samples) throws IOException {
    try (InstalledNode first = start("m1", PROCESSES, listen(1), INIT);
        InstalledNode second = start("m2", PROCESSES, listen(2), first.join("manager"))) {
      start("m3", PROCESSES, listen(3), first.join("manager")).close();
      for (int i = 0; i < samples; i++) {
        measure("one of 3 managers, restart", "m3", PROCESSES, listen(3));
      }
      try (InstalledNode third = start("m3", PROCESSES, listen(3))) {
        for (int i = 0; i < samples; i++) {
          // Use a new worker each time, because managers throttle a node that registers repeatedly.
          start("w" + i, PROCESSES, listen(4), first.join("worker")).close();
          measure("worker, restart", "w" + i, PROCESSES, listen(4));
        }
      }
    }
  }

  private static String listen(int node) {
    return "listen = 127.0.0.1:" + (2377 + 10 * node);
  }

  private InstalledNode start(String name, String... settings) throws IOException {
    return InstalledNode.start(program, folder.resolve(name), settings);
  }

  private void measure(String figure, String name, String... settings) throws IOException {
    try (InstalledNode node = start(name, settings)) {
      starts.computeIfAbsent("node: " + figure, none -> new ArrayList<>()).add(node);
    }
  }

  private List<Measurement> figures() {
    List<Measurement> all = new ArrayList<>();
    starts.forEach((name, nodes) -> {
      double[] wall = nodes.stream().mapToDouble(InstalledNode::seconds).toArray();
      double[] cpu = nodes.stream().mapToDouble(InstalledNode::cpuSeconds).toArray();
      all.add(new Measurement(name, "s", wall, false, Measurement.NO_TARGET, ""));
      all.add(new Measurement(name, "CPU s", cpu, false, Measurement.NO_TARGET, ""));
    });
    return all;
  }
}
