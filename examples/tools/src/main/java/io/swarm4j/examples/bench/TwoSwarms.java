package io.swarm4j.examples.bench;

import io.swarm4j.examples.TestBed;
import io.swarm4j.server.internal.TemporaryFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * An installed Swarm4J and Docker's swarm mode on a test bed, each with a manager and a worker.
 * Swarm4J has the hosts 0 and 1, and Docker the hosts 2 and 3. The nodes' JVMs are sized as on a
 * server with 1 GB of memory.
 *
 * @param nodes the manager and the worker of Swarm4J
 * @param ours a client of Swarm4J's manager and of its worker's engine
 * @param docker a client of Docker's manager and of its worker's engine
 */
record TwoSwarms(TestBed bed, List<InstalledNode> nodes, DockerSide ours, DockerSide docker) {
  static final int HOSTS = 4;
  static final int OUR_WORKER = 1;
  static final int DOCKERS_WORKER = 3;
  private static final List<String> SMALL_SERVER = List.of("env", "JDK_JAVA_OPTIONS=-XX:MaxRAM=1g");

  interface Comparison {
    List<Measurement> run(TwoSwarms swarms) throws IOException, InterruptedException;
  }

  /** Starts both swarms, runs the comparison, and removes them. */
  static List<Measurement> compare(Extent extent, Comparison comparison) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        TestBed bed = TestBed.up(HOSTS)) {
      String program = NodeBench.unpack(folder.path());
      if (!extent.smallest()) {
        TestBed.execute(List.of(program, "prepare"));
      }
      for (int host = 0; host < HOSTS; host++) {
        bed.docker(host, "tag", "swarm4j/customer", DockerSide.IMAGE);
      }
      bed.docker(2, "swarm", "init", "--advertise-addr", bed.address(2));
      String token = bed.docker(2, "swarm", "join-token", "-q", "worker");
      bed.docker(3, "swarm", "join", "--token", token, bed.address(2));
      try (InstalledNode manager = start(bed, 0, program, folder.path(), "init = true");
          InstalledNode worker =
              start(bed, 1, program, folder.path(), "role = worker\n" + manager.join("worker"));
          DockerSide ours =
              new DockerSide("unix://" + manager.socket(), bed.engine(OUR_WORKER), "ours");
          DockerSide docker =
              new DockerSide(bed.engine(2), bed.engine(DOCKERS_WORKER), "reference")) {
        return comparison.run(new TwoSwarms(bed, List.of(manager, worker), ours, docker));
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
}
