package io.swarm4j.examples.faults;

import io.swarm4j.Call;
import io.swarm4j.Lease;
import io.swarm4j.Records;
import io.swarm4j.Workers;
import io.swarm4j.examples.harness.CommandLoop;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.time.AdjustableTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The main class of one member of an application cluster in a fault test. It declares a singleton,
 * shards and a scheduled job, which report their work on standard output to a {@link
 * FencedResource}. It executes the commands of a {@link CommandLoop} one after another, and shuts
 * down on SIGTERM or when its input ends.
 */
final class MemberProgram {
  static final int SHARDS = 16;
  private static final int WRITES_PER_PERIOD = 20;

  /**
   * The shortest pause of this process that must be detected and reported. It equals the time that
   * a task is given to stop under the shortest permitted failover time.
   */
  private static final Duration MIN_PAUSE = Duration.ofMillis(200);

  private MemberProgram() {}

  /**
   * Starts the member. The arguments are, in order:
   *
   * <ol>
   *   <li>the data directory
   *   <li>the host name
   *   <li>the listen address
   *   <li>the comma-separated member addresses
   *   <li>the failover time
   *   <li>the application version
   *   <li>the seconds between two scheduled runs, or 0 for idle workers
   *   <li>the secret, followed by other accepted secrets, separated by commas
   *   <li>optionally, a backup file to restore and its key
   * </ol>
   */
  public static void main(String[] args) throws IOException {
    AdjustableTime time = new AdjustableTime();
    String[] secrets = args[7].split(",");
    SwarmNodeBuilder builder =
        SwarmNode.builder(Path.of(args[0]))
            .time(time)
            .hostname(args[1])
            .listen(args[2])
            .members(List.of(args[3].split(",")))
            .secret(secrets[0], Arrays.copyOfRange(secrets, 1, secrets.length))
            .failover(Duration.parse(args[4]))
            .declare(workers(args[5], Long.parseLong(args[6])));
    SwarmNode node = args.length > 8 ? builder.restore(Path.of(args[8]), args[9]) : builder.start();
    if (!args[6].equals("0")) {
      Thread watch = new Thread(MemberProgram::reportPauses, "pauses");
      watch.setDaemon(true);
      watch.start();
      MemberClients.start(node.swarm(), args[1]);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(node::close));
    CommandLoop.run(Runnable::run, words -> answer(node, time, words));
    System.exit(0);
  }

  private static Workers workers(String version, long period) {
    long pause = period * 1000 / WRITES_PER_PERIOD;
    Workers.Builder workers =
        Workers.builder()
            .version(version)
            .singleton("billing", lease -> work("billing", lease, pause))
            .sharded("consume", SHARDS, shard -> work("shard" + shard.index(), shard, pause))
            // Puts the version into the environment, so that an upgrade of the application replaces
            // the tasks.
            .customize("consume", spec -> spec.withEnv("RELEASE", version));
    if (pause > 0) {
      workers.scheduled("report", "*/" + period + " * * * * *", MemberProgram::report);
      workers.job(MemberClients.JOB, List.of("id"), MemberClients::pay);
      workers
          .job(MemberClients.QUEUED_JOB, List.of("id"), MemberClients::mail)
          .customize(
              MemberClients.QUEUED_JOB,
              spec ->
                  spec.withTask(
                      spec.task().withRestart(spec.task().effectiveRestart().withMaxAttempts(1))));
    }
    return workers.build();
  }

  private static void work(String part, Lease lease, long pause) throws InterruptedException {
    try {
      write(part, lease);
      if (pause == 0) {
        lease.awaitEnd();
      }
      while (lease.isHeld()) {
        write(part, lease);
        Thread.sleep(pause);
      }
    } finally {
      // Writes once more, although the lease may have ended. The code of a singleton or shard is
      // allowed to keep working until it returns.
      write(part, lease);
    }
  }

  private static void write(String part, Lease lease) {
    System.out.println("write " + part + " " + lease.token() + " " + Instant.now());
  }

  /**
   * Prints a line whenever this process was paused, whether by a signal or by an overloaded
   * machine.
   */
  private static void reportPauses() {
    Instant before = Instant.now();
    while (true) {
      LockSupport.parkNanos(MIN_PAUSE.toNanos() / 2);
      Instant now = Instant.now();
      if (Duration.between(before, now).compareTo(MIN_PAUSE.multipliedBy(3).dividedBy(2)) > 0) {
        System.out.println("pause " + before + " " + now);
      }
      before = now;
    }
  }

  private static void report(Call call) {
    Instant due = call.due().orElseThrow();
    System.out.println("run " + call.run() + " " + call.token() + " " + due + " " + Instant.now());
  }

  /** Writes about a megabyte to the log, and leaves only one record of it in the state. */
  private static void fillLog(SwarmNode node) {
    for (int i = 0; i < 18; i++) {
      node.swarm().records("filler", Records.Codec.TEXT).put("latest", i + "x".repeat(60_000));
    }
  }

  private static void deployOnWorker(SwarmNode node, String service) {
    node.swarm()
        .services()
        .apply(
            ServiceSpec.of(service, WorkerProgram.IMAGE)
                .withConstraint("node.hostname==" + WorkerProgram.NAME));
  }

  private static void undeploy(SwarmNode node, String service) {
    try {
      node.swarm().services().remove(service);
    } catch (NotFoundException removed) {
      // An earlier attempt has removed the service, although its answer was lost.
    }
  }

  private static String done(Runnable order) {
    order.run();
    return "";
  }

  private static String answer(SwarmNode node, AdjustableTime time, String[] words) {
    try {
      return switch (words[0]) {
        case "ping" -> "";
        case "failure" -> node.failure().orElse("");
        case "fill" -> done(() -> fillLog(node));
        case "troubles" -> String.join("; ", node.troubles());
        case "problems" -> node.troubles() + " " + node.warnings();
        case "notes" ->
            node.swarm().records(MemberClients.NOTES, Records.Codec.TEXT).list().stream()
                .map(note -> note.name())
                .collect(Collectors.joining(" "));
        case "failed-requests" -> MemberClients.failedRequests(node.swarm());
        case "voters" ->
            String.valueOf(
                node.swarm().nodes().list().stream()
                    .filter(each -> each.manager() != null && !each.manager().raft().isEmpty())
                    .count());
        case "leader" ->
            node.swarm().nodes().list().stream()
                .filter(each -> each.manager() != null && each.manager().leader())
                .map(Node::hostname)
                .collect(Collectors.joining(","));
        case "token" -> node.joinToken(Node.NodeRole.WORKER);
        case "deploy" -> done(() -> deployOnWorker(node, words[1]));
        case "undeploy" -> done(() -> undeploy(node, words[1]));
        case "backup" -> node.backup(Path.of(words[1]));
        case "clock" -> done(() -> time.setSkew(Duration.parse(words[1])));
        case "availability" ->
            done(() ->
                node.swarm().nodes().availability(words[1], Node.Availability.valueOf(words[2])));
        case "demote" ->
            done(() ->
                node.swarm().nodes().update(words[1], spec -> spec.withRole(Node.NodeRole.WORKER)));
        case "remove" -> done(() -> node.swarm().nodes().remove(words[1], false));
        default -> throw new IllegalArgumentException("unknown command " + words[0]);
      };
    } catch (SwarmException refused) {
      throw refused;
    } catch (RuntimeException unexpected) {
      // The checker retries refused commands, which would hide this fault.
      throw new AssertionError(unexpected);
    }
  }
}
