package io.swarm4j.examples.bench;

import io.swarm4j.examples.TestBed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures how long {@code docker service create} takes against a newly started Swarm4J node and
 * against Docker's swarm mode. Both use the same kind of engine and are measured alternately.
 */
final class CliCreateBench {
  /**
   * The image of the benchmark's services. Docker contacts an image's registry before it starts
   * each task, so the name points to a closed local port, where that request fails immediately.
   */
  private static final String IMAGE = "127.0.0.1:1/customer";

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final String ours;
  private final String docker;
  private int services;

  private CliCreateBench(String ours, String docker) {
    this.ours = ours;
    this.docker = docker;
  }

  /**
   * Runs the benchmark on a test bed with two hosts. Docker's swarm mode is set up on the second
   * host.
   *
   * @param socket the Engine API socket of the Swarm4J node on the first host
   */
  static List<Measurement> run(TestBed bed, Path socket, Extent extent) {
    bed.docker(0, "tag", "swarm4j/customer", IMAGE);
    bed.docker(1, "tag", "swarm4j/customer", IMAGE);
    bed.docker(1, "swarm", "init", "--advertise-addr", "lo");
    CliCreateBench bench = new CliCreateBench("unix://" + socket, bed.engine(1));
    return List.of(
        bench.compare("service create", "--quiet", extent),
        bench.compare("service create --detach", "--detach", extent));
  }

  private Measurement compare(String name, String option, Extent extent) {
    double[] theirs = new double[extent.samples()];
    double[] ratios = new double[theirs.length];
    for (int i = 0; i < ratios.length; i++) {
      theirs[i] = create(docker, option);
      ratios[i] = create(ours, option) / theirs[i];
    }
    Arrays.sort(theirs);
    String reference = "Docker " + Measurement.rounded(theirs[theirs.length / 2]) + " ms";
    return new Measurement("node: " + name, "of Docker's", ratios, false, 1, reference);
  }

  /**
   * Creates a service and returns how many milliseconds the command took. Before it returns, the
   * method waits until the service's task is running.
   */
  private double create(String host, String option) {
    String name = "web" + services++;
    long begin = System.nanoTime();
    service(host, "create", option, "--no-resolve-image", "--name", name, IMAGE);
    double millis = (System.nanoTime() - begin) / 1e6;
    while (!service(host, "ps", "--format", "{{.CurrentState}}", name).startsWith("Running")) {
      if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
        throw new IllegalStateException(service(host, "ps", "--no-trunc", name));
      }
    }
    return millis;
  }

  private static String service(String host, String... words) {
    List<String> command = new ArrayList<>(List.of("docker", "-H", host, "service"));
    command.addAll(List.of(words));
    return TestBed.execute(command);
  }
}
