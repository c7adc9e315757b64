package io.swarm4j.examples.bench;

import io.swarm4j.examples.TestBed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Measures how long commands of the docker CLI take against a Swarm4J node and against Docker's
 * swarm mode. Both use the same kind of engine and are measured alternately. The node is measured
 * directly after it has started, and again when it is warm. Docker keeps running throughout.
 */
final class CliBench {
  /**
   * The image of the benchmark's services. Docker contacts an image's registry before it starts
   * each task, so the name points to a closed local port, where that request fails immediately.
   */
  private static final String IMAGE = "127.0.0.1:1/customer";

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int WARM_UP_ROUNDS = 15;

  /** Starts or restarts the node on the first host of the test bed. */
  interface Starter {
    InstalledNode start() throws IOException;
  }

  private final TestBed bed;
  private final Map<String, List<Double>> ours = new LinkedHashMap<>();
  private final Map<String, List<Double>> docker = new LinkedHashMap<>();
  private int services;

  /** Sets up Docker's swarm mode on the second host of the test bed. */
  CliBench(TestBed bed) {
    this.bed = bed;
    bed.docker(0, "tag", "swarm4j/customer", IMAGE);
    bed.docker(1, "tag", "swarm4j/customer", IMAGE);
    bed.docker(1, "swarm", "init", "--advertise-addr", "lo");
  }

  List<Measurement> run(Starter starter, Extent extent) throws IOException {
    for (int i = 0; i < extent.samples(); i++) {
      keep(docker, ", just started", round(bed.engine(1), 1));
      try (InstalledNode node = starter.start()) {
        keep(ours, ", just started", round("unix://" + node.socket(), 0));
      }
    }
    try (InstalledNode node = starter.start()) {
      String address = "unix://" + node.socket();
      for (int i = -extent.of(WARM_UP_ROUNDS, 0); i < extent.samples(); i++) {
        Map<String, Double> theirs = round(bed.engine(1), 1);
        Map<String, Double> own = round(address, 0);
        if (i >= 0) {
          keep(docker, ", warm", theirs);
          keep(ours, ", warm", own);
        }
      }
      for (int i = 0; i < extent.samples(); i++) {
        keep(docker, "", Map.of("service create", create(bed.engine(1), "--quiet", nextName())));
        keep(ours, "", Map.of("service create", create(address, "--quiet", nextName())));
      }
    }
    return ours.keySet().stream().map(this::ratio).toList();
  }

  private static void keep(Map<String, List<Double>> all, String suffix, Map<String, Double> more) {
    more.forEach((command, millis) ->
        all.computeIfAbsent(command + suffix, first -> new ArrayList<>()).add(millis));
  }

  private Measurement ratio(String command) {
    List<Double> own = ours.getOrDefault(command, List.of());
    List<Double> theirs = docker.getOrDefault(command, List.of());
    return new Measurement(
        "node: " + command,
        "of Docker's",
        IntStream.range(0, own.size()).mapToDouble(i -> own.get(i) / theirs.get(i)).toArray(),
        false,
        1,
        "Docker " + median(theirs) + " ms, Swarm4J " + median(own) + " ms");
  }

  private static String median(List<Double> millis) {
    return Measurement.rounded(Median.of(millis.stream().mapToDouble(Double::doubleValue)));
  }

  /**
   * Creates, lists and removes a service, and returns the milliseconds that each measured command
   * took. The container's start and end are awaited on the engine, so that they delay no later
   * command, and so that the waiting does not warm up the node.
   *
   * @param host the number of the test bed's host on which the service's container runs
   */
  private Map<String, Double> round(String address, int host) {
    String name = nextName();
    Map<String, Double> millis = new LinkedHashMap<>();
    millis.put("service create --detach", create(address, "--detach", name));
    awaitContainer(host, name, true);
    millis.put("service ls", time(address, "ls"));
    millis.put("service ps", time(address, "ps", name));
    time(address, "rm", name);
    awaitContainer(host, name, false);
    return millis;
  }

  private String nextName() {
    return "web" + services++;
  }

  private void awaitContainer(int host, String service, boolean running) {
    long begin = System.nanoTime();
    String filter = "--filter=label=com.docker.swarm.service.name=" + service;
    while (bed.docker(host, "ps", running ? "-q" : "-qa", filter).isBlank() == running) {
      if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            "the container of " + service + (running ? " did not start" : " was not removed"));
      }
    }
  }

  private static double create(String address, String option, String name) {
    return time(address, "create", option, "--no-resolve-image", "--name", name, IMAGE);
  }

  /** Runs {@code docker service} with the given arguments, and returns the milliseconds it took. */
  private static double time(String address, String... words) {
    List<String> command = new ArrayList<>(List.of("docker", "-H", address, "service"));
    command.addAll(List.of(words));
    long begin = System.nanoTime();
    TestBed.execute(command);
    return (System.nanoTime() - begin) / 1e6;
  }
}
