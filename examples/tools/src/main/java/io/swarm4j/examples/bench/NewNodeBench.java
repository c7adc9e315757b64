package io.swarm4j.examples.bench;

import io.swarm4j.examples.TestBed;
import io.swarm4j.server.internal.TemporaryFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Compares how soon a new swarm runs its first service of 50 replicas. For each sample, an
 * installed and prepared node starts on one host, and Docker's swarm mode is initialized on another
 * host. The node's JVM has therefore compiled nothing for containers yet.
 */
final class NewNodeBench {
  private static final int REPLICAS = 50;

  private NewNodeBench() {}

  static List<Measurement> run(Extent extent) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        TestBed bed = TestBed.up(2)) {
      List<String> program = bed.on(0, NodeBench.install(folder.path()));
      bed.docker(0, "tag", "swarm4j/customer", DockerSide.IMAGE);
      bed.docker(1, "tag", "swarm4j/customer", DockerSide.IMAGE);
      int replicas = extent.of(REPLICAS, 1);
      Stopwatch swarm4j = new Stopwatch("Swarm4J");
      Stopwatch docker = new Stopwatch("Docker");
      // The first round warms up the engines, the file cache and this JVM.
      for (int round = extent.smallest() ? 1 : 0; round <= extent.samples(); round++) {
        try (InstalledNode node =
                InstalledNode.start(
                    program, folder.path().resolve("n" + round), NodeBench.containers(bed));
            DockerSide side = new DockerSide("unix://" + node.socket(), bed.engine(0), "ours")) {
          sample(side, replicas, round == 0 ? new Stopwatch("Swarm4J's warm-up") : swarm4j);
        }
        bed.docker(1, "swarm", "init", "--advertise-addr", bed.address(1));
        try (DockerSide side = new DockerSide(bed.engine(1), bed.engine(1), "reference")) {
          sample(side, replicas, round == 0 ? new Stopwatch("Docker's warm-up") : docker);
        }
        bed.docker(1, "swarm", "leave", "--force");
      }
      return swarm4j.comparedWith(docker, 1);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static void sample(DockerSide side, int replicas, Stopwatch watch) {
    watch.time("new-node: create " + REPLICAS + " replicas", () -> side.create(replicas));
    side.remove();
    side.awaitDeletedContainers();
  }
}
