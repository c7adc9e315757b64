package io.swarm4j.examples.bench;

import io.swarm4j.Workers;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.queue.RequestTable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** A member of a cluster with one empty job, which executes the commands of {@link QueueBench}. */
final class QueueMember {
  static final int CLIENTS = 16;

  private static final String JOB = "empty";
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final AtomicReference<Instant> LAST_START = new AtomicReference<>(Instant.EPOCH);

  private final SwarmNode node;

  private QueueMember(SwarmNode node) {
    this.node = node;
  }

  public static void main(String[] args) throws IOException {
    Workers.Function empty =
        call -> {
          LAST_START.set(Instant.now());
          return "";
        };
    SwarmNode node =
        MemberApplication.builder(args)
            .declare(Workers.builder().job(JOB, List.of(), empty).build())
            .start();
    BenchNode.serve(node, new QueueMember(node)::execute);
  }

  /** Makes the given number of blocking calls from {@link #CLIENTS} threads. */
  static void fromClients(int count, Runnable call) {
    ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    try {
      IntStream.range(0, count)
          .mapToObj(i -> CompletableFuture.runAsync(call, clients))
          .toList()
          .forEach(CompletableFuture::join);
    } finally {
      clients.shutdownNow();
    }
  }

  private String execute(String[] words) {
    return switch (words[0]) {
      case "troubles" -> String.join("; ", node.troubles());
      case "work" ->
          workOff(() ->
              fromClients(
                  Integer.parseInt(words[1]), () -> node.swarm().jobs().enqueue(JOB, Map.of())));
      case "call" -> {
        fromClients(
            Integer.parseInt(words[1]), () -> node.swarm().jobs().call(JOB, Map.of(), TIMEOUT));
        yield "";
      }
      case "due" -> {
        Instant due = Instant.now().plusMillis(200);
        workOff(() -> node.swarm().jobs().enqueue(JOB, Map.of(), due, null));
        yield due.toString();
      }
      case "started" -> LAST_START.toString();
      case "fill" -> fill(Integer.parseInt(words[1]));
      case "heap" -> String.valueOf(MemberApplication.liveHeap());
      default -> new BenchNode(node).execute(words);
    };
  }

  /** Enqueues requests, and waits until their completions are committed. */
  private String workOff(Runnable enqueue) {
    int before = stored(node.swarm().view());
    enqueue.run();
    if (!node.swarm().await(view -> stored(view) == before, TIMEOUT)) {
      throw new IllegalStateException("the queue has not drained: " + node.swarm().jobs().queues());
    }
    return "";
  }

  private static int stored(View view) {
    return RequestTable.of(view, "").count();
  }

  private String fill(int count) {
    Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
    fromClients(count, () -> node.swarm().jobs().enqueue(JOB, Map.of(), tomorrow, null));
    return "";
  }
}
