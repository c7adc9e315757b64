package io.swarm4j.examples.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Adds a worker node to a cluster, and lets it meet a restored copy of that cluster. The fault ends
 * without the worker, and throws {@link IllegalStateException} if a guarantee was broken.
 */
final class WorkerFaults {
  private static final int MACHINE = 98;

  /** This is far less than the 30 s without a leader after which a worker may change its swarm. */
  private static final Duration OUTAGE = Duration.ofSeconds(8);

  private final MemberCluster cluster;
  private final int size;
  private final Switchboard network;
  private final Path directory;

  WorkerFaults(MemberCluster cluster, int size, Switchboard network, Path directory) {
    this.cluster = cluster;
    this.size = size;
    this.network = network;
    this.directory = directory;
  }

  /**
   * Restores an outdated backup at one member's address, and lets the worker reach only that copy
   * for a while. The worker must not start the service that the original has removed since.
   */
  String offerRivalAt(int member) throws IOException, InterruptedException {
    List<Integer> others =
        IntStream.rangeClosed(1, size).filter(each -> each != member).boxed().toList();
    int asked = others.get(0);
    boolean met;
    try (ManagerProcess worker = join(member)) {
      deploy(asked, "before", worker);
      List<String> backup = cluster.backup(asked);
      cluster.awaitAnswer(asked, "undeploy before");
      deploy(asked, "after", worker);
      int starts = startsOfRemovedService(worker);

      cluster.process(member).kill();
      try (ManagerProcess rival = cluster.restoreAlone(backup, network, member)) {
        cluster.await("the leader of the copy", () -> rival.ask("notes").startsWith("OK"));
        cluster.requireNotes(asked);
        network.refuseCalls(MACHINE, others);
        Thread.sleep(OUTAGE.toMillis());
        met = worker.require("troubles").contains("second swarm");
        network.openPorts(MACHINE);
        requireNoStartOfRival(worker, starts);
        cluster.awaitAnswer(asked, "undeploy after");
        deploy(asked, "last", worker);
        requireNoStartOfRival(worker, starts);
      }
    }
    cluster.loseDisk(member);
    cluster.restart(member);
    cluster.awaitAnswer(asked, "undeploy last");
    cluster.awaitAnswer(asked, "remove " + WorkerProgram.NAME);
    network.pull(MACHINE); // The next worker gets a new machine with the same address.
    return met ? "the worker refused the copy" : "the worker did not meet the copy";
  }

  private ManagerProcess join(int member) throws IOException, InterruptedException {
    String token = cluster.awaitAnswer(member, "token");
    ManagerProcess worker =
        new ManagerProcess(
            WorkerProgram.class,
            Files.createTempDirectory(directory, "worker"),
            WorkerProgram.NAME,
            network.listenAddress(MACHINE),
            network.add(MACHINE),
            line -> {});
    try {
      worker.restart();
      worker.require("join " + token + " " + network.listenAddress(member));
      return worker;
    } catch (IOException | RuntimeException failed) {
      worker.close();
      throw failed;
    }
  }

  private void deploy(int asked, String service, ManagerProcess worker)
      throws InterruptedException {
    cluster.awaitAnswer(asked, "deploy " + service);
    cluster.await(
        "a worker that runs only the service " + service,
        () -> worker.require("running").equals(service));
  }

  private static int startsOfRemovedService(ManagerProcess worker) {
    return Collections.frequency(List.of(worker.require("started").split(" ", -1)), "before");
  }

  private static void requireNoStartOfRival(ManagerProcess worker, int earlierStarts) {
    if (startsOfRemovedService(worker) > earlierStarts) {
      throw new IllegalStateException("the worker has started a service for a restored copy");
    }
  }
}
