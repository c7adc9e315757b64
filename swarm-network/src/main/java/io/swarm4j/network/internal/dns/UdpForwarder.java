package io.swarm4j.network.internal.dns;

import io.netty.channel.IoEventLoop;
import io.netty.util.concurrent.Future;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards DNS queries over UDP to the upstream servers, trying them in order. A query fails
 * immediately if too many others are pending. An instance is confined to one event loop.
 *
 * <p>To prevent spoofing, a reply is accepted only if it comes from the queried server, arrives at
 * the sending port, and repeats the random query id and the question.
 */
final class UdpForwarder implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(UdpForwarder.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * The number of sockets per upstream server. Each socket has its own unpredictable source port.
   */
  private static final int SOCKETS = 4;

  private static final int MAX_IN_PROGRESS = 4096;
  private static final int MAX_FOR_ONE_ASKER = 256;

  private final IoEventLoop loop;
  private final Upstreams upstreams;
  private final Chance chance;
  private final Map<InetSocketAddress, List<UpstreamSocket>> sockets = new HashMap<>();
  private final ArrayDeque<Attempt> queue = new ArrayDeque<>();
  private final Map<Object, Integer> byAsker = new HashMap<>();
  private int pendingQueries;

  UdpForwarder(IoEventLoop loop, Upstreams upstreams, Chance chance) {
    this.loop = loop;
    this.upstreams = upstreams;
    this.chance = chance;
  }

  /** The wait for the reply of one upstream server, which is identified by its index. */
  private record Attempt(Pending pending, int upstream, long deadline) {
    /** Returns whether the query has been answered or has moved on to another server. */
    boolean isOver() {
      return pending.done || pending.upstream != upstream;
    }
  }

  /** A forwarded query that waits for its reply. */
  final class Pending {
    final byte[] query;
    final int questionEnd;
    private final Object asker;
    private final Consumer<byte[]> whenDone;
    private final List<InetSocketAddress> servers;
    private int upstream;
    private byte @Nullable [] declined;
    private boolean done;

    private Pending(
        byte[] query,
        int questionEnd,
        Object asker,
        List<InetSocketAddress> servers,
        Consumer<byte[]> whenDone) {
      this.query = query;
      this.servers = servers;
      this.questionEnd = questionEnd;
      this.asker = asker;
      this.whenDone = whenDone;
    }

    void succeed(byte[] reply) {
      if (!done) {
        done = true;
        pendingQueries--;
        byAsker.computeIfPresent(asker, (_, count) -> count == 1 ? null : count - 1);
        reply[0] = query[0];
        reply[1] = query[1];
        whenDone.accept(reply);
      }
    }

    /**
     * Handles the reply of an upstream server. If the server declines the query, the next server is
     * tried, and the error reply is used only if no other server answers.
     */
    void handle(byte[] reply) {
      if (Upstreams.declines(reply)) {
        declined = reply;
        tryNext();
      } else {
        succeed(reply);
      }
    }

    void tryNext() {
      if (!done) {
        upstream++;
        send(this);
      }
    }
  }

  /**
   * Forwards a query to the upstream servers.
   *
   * @param questionEnd the combined length of the query's header and question section
   * @param asker identifies the client, whose number of pending queries is limited
   * @param resolver the server to query instead of the upstream servers; null to use the upstream
   *     servers
   * @param whenDone receives the reply, which is a SERVFAIL response if no server answered
   */
  void ask(
      byte[] query,
      int questionEnd,
      Object asker,
      @Nullable InetSocketAddress resolver,
      Consumer<byte[]> whenDone) {
    if (pendingQueries >= MAX_IN_PROGRESS || byAsker.getOrDefault(asker, 0) >= MAX_FOR_ONE_ASKER) {
      whenDone.accept(Wire.failure(query, questionEnd));
      return;
    }
    pendingQueries++;
    byAsker.merge(asker, 1, Integer::sum);
    send(new Pending(query, questionEnd, asker, upstreams.or(resolver), whenDone));
  }

  private void send(Pending pending) {
    while (pending.upstream < pending.servers.size()) {
      InetSocketAddress server = pending.servers.get(pending.upstream);
      try {
        socket(server).send(pending);
        watch(pending);
        return;
      } catch (IOException e) {
        log.debug("Cannot send a query to the upstream name server {}: {}", server, e.toString());
        pending.upstream++;
      }
    }
    byte[] declined = pending.declined;
    pending.succeed(declined == null ? Wire.failure(pending.query, pending.questionEnd) : declined);
  }

  private UpstreamSocket socket(InetSocketAddress server) throws IOException {
    List<UpstreamSocket> open = sockets.computeIfAbsent(server, _ -> new ArrayList<>());
    if (open.size() < SOCKETS) {
      open.add(UpstreamSocket.open(loop, server, chance));
    }
    return open.get(chance.nextInt(open.size()));
  }

  /**
   * Starts the timeout of a query. All queries have the same timeout, so appending keeps the queue
   * ordered by deadline.
   */
  private void watch(Pending pending) {
    queue.add(new Attempt(pending, pending.upstream, loop.ticker().nanoTime() + TIMEOUT.toNanos()));
    if (queue.size() == 1) {
      Future<?> _ = loop.schedule(this::expire, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void expire() {
    long now = loop.ticker().nanoTime();
    List<Pending> late = new ArrayList<>();
    while (!queue.isEmpty() && (queue.peek().isOver() || queue.peek().deadline() - now <= 0)) {
      Attempt attempt = queue.remove();
      if (!attempt.isOver()) {
        late.add(attempt.pending());
      }
    }
    if (!queue.isEmpty()) {
      long wait = Math.max(1_000_000, queue.peek().deadline() - now);
      Future<?> _ = loop.schedule(this::expire, wait, TimeUnit.NANOSECONDS);
    }
    sockets.values().forEach(each -> each.forEach(socket -> socket.forget(late)));
    late.forEach(Pending::tryNext);
    closeUnused();
  }

  /** Closes the idle sockets of servers that are no longer among the upstream servers. */
  private void closeUnused() {
    List<InetSocketAddress> asked = upstreams.now();
    sockets
        .entrySet()
        .removeIf(entry -> {
          boolean unused =
              !asked.contains(entry.getKey())
                  && entry.getValue().stream().allMatch(UpstreamSocket::isIdle);
          if (unused) {
            entry.getValue().forEach(UpstreamSocket::close);
          }
          return unused;
        });
  }

  @Override
  public void close() {
    sockets.values().forEach(each -> each.forEach(UpstreamSocket::close));
  }

  /**
   * Returns whether a message is a response that repeats the question of the pending query,
   * ignoring case.
   */
  static boolean answers(ByteBuffer reply, Pending pending) {
    if (reply.limit() < pending.questionEnd || (reply.getShort(2) & Wire.RESPONSE) == 0) {
      return false;
    }
    for (int i = Wire.HEADER; i < pending.questionEnd; i++) {
      int ours = pending.query[i];
      int theirs = reply.get(i);
      if (ours != theirs && ((ours ^ theirs) != 0x20 || !Character.isLetter(ours))) {
        return false;
      }
    }
    return true;
  }
}
