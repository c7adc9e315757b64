package io.swarm4j.examples.soak;

import io.swarm4j.Convergence;
import io.swarm4j.NodeOptions;
import io.swarm4j.Rotation;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.examples.apps.SampleImages;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs a soak test on a swarm in this JVM. It plays an operator who updates a service, drains,
 * pauses, halts and restarts nodes, rotates a secret, deploys and removes stacks, and enqueues
 * jobs. Meanwhile clients continuously call the service and write to the swarm's state.
 */
final class SoakRun implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final long RETRY_MILLIS = 200;
  private static final int MANAGERS = 3;
  private static final int WORKERS = 3;
  private static final int REPLICAS = 4;
  private static final int PORT = 3000;

  private static final String WEB = "web";

  /**
   * The node that clients connect to. It is never halted, because no other node would take over its
   * address.
   */
  private static final String ENTRY = "m1";

  private static final String JOB = "empty";
  private static final int JOBS_PER_ROUND = 500;
  private static final String SECRET = "key";
  private static final String STACK = "company";
  private static final String COMPOSE =
      """
      services:
        front: {image: swarm4j/balance, deploy: {replicas: 2}}
        back: {image: swarm4j/customer, deploy: {replicas: 2}}
      """;

  private final Path directory;
  private final Random random;
  private final Consumer<String> log;
  private final Swarm swarm;
  private final Writes writes;
  private final Requests requests = new Requests();

  /** One operation of the simulated operator, which returns a description of what it did. */
  private interface Work {
    String run() throws IOException, InterruptedException;
  }

  SoakRun(Path directory, long seed, Consumer<String> log) {
    this.directory = directory;
    this.random = new Random(seed);
    this.log = log;
    swarm =
        Swarm.builder()
            .name("soak")
            .managers(MANAGERS)
            .workers(WORKERS)
            .images(SampleImages.all())
            .declare(Workers.builder().job(JOB, List.of(), call -> "").build())
            .dataDirectory(directory)
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(500)))
            .start();
    writes = new Writes(swarm);
  }

  /**
   * Performs rounds of all operations for the given time, but at least one round. Returns true if
   * no request failed, no write was lost, and resource use did not grow.
   */
  boolean run(Duration time) throws IOException, InterruptedException {
    deploy();
    long begin = System.nanoTime();
    int groupsAtStart = Footprint.of(directory).groups();
    Footprint first = null;
    do {
      List<Work> round =
          new ArrayList<>(
              List.of(
                  this::update,
                  this::drain,
                  this::pause,
                  this::rotate,
                  this::lose,
                  this::stack,
                  this::jobs));
      Collections.shuffle(round, random);
      for (Work work : round) {
        long start = System.nanoTime();
        int before = requests.failed();
        String done = work.run();
        awaitWeb();
        int failed = requests.failed() - before;
        log.accept(
            String.format(
                Locale.ROOT,
                "%s: %s after %.1f s",
                done,
                failed == 0 ? "no request failed" : failed + " requests failed",
                seconds(start)));
      }
      if (first == null && System.nanoTime() - begin >= time.toNanos() / 5) {
        first = Footprint.of(directory);
      }
    } while (System.nanoTime() - begin < time.toNanos());
    Footprint last = Footprint.of(directory);
    requests.close();
    writes.close();
    writes.check();
    Footprint before = first == null ? last : first;
    // Thread groups need no warm-up, so even a single round shows their growth.
    List<String> grown = last.grownSince(before.withGroups(groupsAtStart));
    log.accept(requests.report());
    log.accept(writes.report());
    log.accept("after the warm-up: " + before);
    log.accept("at the end:           " + last);
    log.accept(
        grown.isEmpty()
            ? "no growth in resource use beyond the allowance for a new swarm's change history and"
                + " log"
            : "resource use grew: " + String.join(", ", grown));
    return requests.failed() == 0 && writes.lost() == 0 && grown.isEmpty();
  }

  private void deploy() throws InterruptedException {
    swarm.secrets().create(SecretSpec.of(SECRET, "0"));
    ServiceSpec web = ServiceSpec.of(WEB, "swarm4j/customer").withReplicas(REPLICAS);
    TaskSpec task = web.task();
    swarm
        .services()
        .create(
            web.withTask(
                    task.withContainer(
                        task.container().withSecrets(List.of(SecretReference.of(SECRET)))))
                .withUpdate(
                    UpdatePolicy.builder()
                        .parallelism(2)
                        .order(UpdateOrder.START_FIRST)
                        .monitor(Duration.ofSeconds(1))
                        .build())
                .withEndpoint(EndpointSpec.publish(PortSpec.ingress(0, PORT))));
    awaitWeb();
    int port = swarm.services().get(WEB).endpoint().ports().get(0).published();
    writes.start();
    requests.start(new InetSocketAddress(swarm.nodeAddresses().get(ENTRY), port));
  }

  private static double seconds(long since) {
    return (System.nanoTime() - since) / 1e9;
  }

  private void awaitWeb() {
    Convergence outcome = swarm.services().await(WEB, TIMEOUT);
    if (!outcome.isConverged()) {
      throw new IllegalStateException(outcome.toString());
    }
  }

  private void await(String what, Predicate<Node> condition, String node) {
    boolean there =
        swarm.await(
            view ->
                view.nodes().stream()
                    .anyMatch(each -> each.hostname().equals(node) && condition.test(each)),
            TIMEOUT);
    if (!there) {
      throw new IllegalStateException(node + " is not " + what + " after " + TIMEOUT);
    }
  }

  /**
   * Performs a request, and retries it while the swarm is unavailable, as an operator would during
   * a leader change. All requests in this class are safe to repeat.
   */
  private <T> T retryWhileUnavailable(Supplier<T> request) throws InterruptedException {
    long begin = System.nanoTime();
    while (true) {
      try {
        return request.get();
      } catch (UnavailableException unsure) {
        if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
          throw unsure;
        }
        log.accept("retrying after: " + unsure.getMessage());
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  private void set(String node, Availability availability) throws InterruptedException {
    retryWhileUnavailable(() -> swarm.nodes().availability(node, availability));
  }

  private Node anyNode() {
    List<Node> nodes = swarm.nodes().list();
    return nodes.get(random.nextInt(nodes.size()));
  }

  private String update() throws InterruptedException {
    retryWhileUnavailable(() ->
        swarm
            .services()
            .update(
                WEB,
                spec -> spec.withTask(spec.task().withForceUpdate(spec.task().forceUpdate() + 1))));
    return "updated " + WEB;
  }

  private String drain() throws InterruptedException {
    String node = anyNode().hostname();
    set(node, Availability.DRAIN);
    awaitWeb();
    set(node, Availability.ACTIVE);
    return "drained " + node;
  }

  private String pause() throws InterruptedException {
    String node = anyNode().hostname();
    set(node, Availability.PAUSE);
    retryWhileUnavailable(() -> swarm.services().scale(WEB, 2 * REPLICAS));
    awaitWeb();
    retryWhileUnavailable(() -> swarm.services().scale(WEB, REPLICAS));
    set(node, Availability.ACTIVE);
    return "paused " + node + " and scaled " + WEB;
  }

  private String rotate() throws InterruptedException {
    SecretSpec next = SecretSpec.of(SECRET, Long.toString(random.nextLong()));
    Rotation rotation = retryWhileUnavailable(() -> swarm.secrets().rotate(next, TIMEOUT));
    if (!rotation.isComplete()) {
      throw new IllegalStateException(
          "the rotation of the secret did not complete; unconfirmed: " + rotation.unconfirmed());
    }
    return "rotated " + SECRET;
  }

  private String lose() throws InterruptedException {
    Node node = anyNode();
    while (node.hostname().equals(ENTRY)) {
      node = anyNode();
    }
    String name = node.hostname();
    NodeOptions again =
        node.role() == NodeRole.MANAGER ? NodeOptions.manager(name) : NodeOptions.worker(name);
    requests.losesNode();
    swarm.nodes().halt(name);
    requests.losesNode();
    await("down", each -> each.status().state() == NodeState.DOWN, name);
    awaitWeb();
    retryWhileUnavailable(() -> swarm.nodes().join(again));
    await("ready", each -> each.status().state() == NodeState.READY, name);
    return "lost " + name;
  }

  private String jobs() throws InterruptedException {
    String batch = UUID.randomUUID().toString();
    retryWhileUnavailable(() ->
        swarm.transact(
            batch,
            tx -> {
              for (int i = 0; i < JOBS_PER_ROUND; i++) {
                tx.enqueue(JOB, Map.of());
              }
            }));
    if (!swarm.await(view -> swarm.jobs().queues().isEmpty(), TIMEOUT)) {
      throw new IllegalStateException("the queue has not drained: " + swarm.jobs().queues());
    }
    return "ran " + JOBS_PER_ROUND + " enqueued jobs";
  }

  private String stack() throws IOException, InterruptedException {
    Path file = Files.createTempFile("soak", ".yml");
    try {
      Files.writeString(file, COMPOSE);
      retryWhileUnavailable(() -> swarm.stacks().deploy(STACK, file));
      if (!swarm.stacks().await(STACK, TIMEOUT).isConverged()) {
        throw new IllegalStateException("the stack does not run: " + swarm.stacks().tasks(STACK));
      }
      retryWhileUnavailable(() -> {
        if (swarm.stacks().list().containsKey(STACK)) {
          swarm.stacks().remove(STACK);
        }
        return STACK;
      });
    } finally {
      Files.delete(file);
    }
    return "deployed and removed a stack";
  }

  @Override
  public void close() throws InterruptedException {
    requests.close();
    writes.close();
    swarm.close();
  }
}
