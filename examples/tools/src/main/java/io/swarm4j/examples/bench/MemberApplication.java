package io.swarm4j.examples.bench;

import io.swarm4j.Lease;
import io.swarm4j.Records;
import io.swarm4j.Workers;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A small HTTP application that is a member of a cluster, as in the manual's tutorial. It has the
 * default failover time, and a singleton and shards that do no work. It follows the protocol of
 * {@link BenchNode}.
 */
final class MemberApplication {
  /** The system property that lists the addresses of all members, separated by commas. */
  static final String MEMBERS = "bench.members";

  /** The system property with the address of this member. */
  static final String LISTEN = "bench.listen";

  static final int SHARDS = 16;

  private static final int WINDOW = 64;
  private static final int KEYS = 100;
  private static final int RETRIES = 5;

  private static final AtomicInteger LEASES = new AtomicInteger();

  private final SwarmNode node;
  private final Path data;

  private MemberApplication(SwarmNode node, Path data) {
    this.node = node;
    this.data = data;
  }

  /** Starts the member. The arguments are the data directory and the host name. */
  public static void main(String[] args) throws IOException {
    Workers workers =
        Workers.builder()
            .singleton("billing", MemberApplication::hold)
            .sharded("consume", SHARDS, MemberApplication::hold)
            .build();
    SwarmNode node = builder(args).declare(workers).start();
    PlainApplication.serveHttp();
    BenchNode.serve(node, new MemberApplication(node, Path.of(args[0]))::execute);
  }

  /** Returns a builder for the member whose addresses are in the system properties. */
  static SwarmNodeBuilder builder(String[] args) {
    return BenchNode.builder(args)
        .members(List.of(System.getProperty(MEMBERS).split(",")))
        .listen(System.getProperty(LISTEN))
        .secret("the secret of a cluster on this machine");
  }

  private static void hold(Lease lease) throws InterruptedException {
    LEASES.incrementAndGet();
    try {
      lease.awaitEnd();
    } finally {
      LEASES.decrementAndGet();
    }
  }

  private String execute(String[] words) {
    return switch (words[0]) {
      case "troubles" -> String.join("; ", node.troubles());
      case "leases" -> LEASES.toString();
      case "write" -> {
        node.swarm().records("note", Records.Codec.TEXT).put("last", UUID.randomUUID().toString());
        yield "";
      }
      case "transact" -> transact(Integer.parseInt(words[1]));
      case "heap" -> String.valueOf(liveHeap());
      // A manager takes a snapshot when the data key changes. There is no call for just a snapshot.
      case "rotate" -> node.rotateDataKey().thenApply(done -> "").toCompletableFuture().join();
      case "snapshot" -> String.valueOf(newestSnapshot());
      case "backup" -> node.backup(data.resolveSibling("backup"));
      default -> new BenchNode(node).execute(words);
    };
  }

  /**
   * Commits transactions with a random UUID as the request id. They overwrite a few small records,
   * so that only the request ids accumulate.
   */
  private String transact(int count) {
    Records<String> records = node.swarm().records("bench", Records.Codec.TEXT);
    Queue<CompletableFuture<Long>> open = new ArrayDeque<>();
    for (int i = 0; i < count; i++) {
      if (open.size() == WINDOW) {
        open.remove().join();
      }
      open.add(put(records, "c" + i % KEYS, UUID.randomUUID().toString(), RETRIES));
    }
    open.forEach(CompletableFuture::join);
    return "";
  }

  private CompletableFuture<Long> put(Records<String> records, String key, String id, int retries) {
    return node.swarm()
        .transactAsync(id, tx -> tx.put(records, key, id))
        .toCompletableFuture()
        .exceptionallyCompose(failure ->
            retries > 0
                    && (failure instanceof UnavailableException
                        || failure.getCause() instanceof UnavailableException)
                ? put(records, key, id, retries - 1)
                : CompletableFuture.failedFuture(failure));
  }

  static long liveHeap() {
    // The serial collector leaves some dead objects in place, except in every fourth collection.
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      least =
          Math.min(least, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
    }
    return least;
  }

  /** Returns the log index of the newest complete snapshot, or -1 if there is none. */
  private long newestSnapshot() {
    try (Stream<Path> files = Files.walk(data)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("snapshot\\.\\d+_\\d+"))
          .mapToLong(name -> Long.parseLong(name.substring(name.indexOf('_') + 1)))
          .max()
          .orElse(-1);
    } catch (UncheckedIOException failed) {
      if (failed.getCause() instanceof NoSuchFileException) {
        return newestSnapshot(); // The running member has renamed a file during the walk.
      }
      throw failed;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
