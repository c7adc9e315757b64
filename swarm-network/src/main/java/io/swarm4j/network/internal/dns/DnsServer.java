package io.swarm4j.network.internal.dns;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.IoEventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.swarm4j.model.Check;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.LoopThreads;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A DNS server for tasks that run as separate programs. It answers the names that {@link Discovery}
 * knows over UDP and TCP, and forwards all other queries to upstream servers. It serves these
 * records:
 *
 * <ul>
 *   <li>A and AAAA records for all names of {@link Discovery}, in rotating order.
 *   <li>SRV records for {@code _http._tcp.web} or {@code _8080._tcp.web}, which give that port on
 *       each running task.
 *   <li>SRV records for {@code _http._tcp.published.web}, which give the published port on each
 *       node where it is open.
 *   <li>PTR records for virtual addresses and for the addresses of running tasks.
 * </ul>
 *
 * <p>A client with the address of a task sees the names on that task's networks. Any other client
 * sees the networks that {@link #listen} has assigned to the server address that it queried.
 *
 * <p>Clients may cache a service's virtual address for a while. Task addresses have a TTL of zero,
 * which causes more queries but ensures that no answer outlives its task.
 *
 * <p>The server owns its sockets, a cache of answers, and one daemon thread on which it handles all
 * queries. This class is thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
public final class DnsServer implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The number of attempts to find a free port when port 0 is requested. A port that is free for
   * UDP may be in use for TCP.
   */
  private static final int MAX_PORTS_TRIED = 16;

  private final LoopThreads threads;
  private final IoEventLoop loop;
  private final AddressHolders holders;
  private final @Nullable Askers askers;
  private final Responder responder;
  private final UdpForwarder udpForwarder;
  private final TcpForwarder tcpForwarder;
  private final LongAdder queries = new LongAdder();
  private final Map<InetSocketAddress, Bound> bound = new LinkedHashMap<>();
  private CompletableFuture<?> turn = CompletableFuture.completedFuture(null);
  private volatile boolean closed;

  private record Bound(
      InetSocketAddress actual,
      QueryHandler exchange,
      UdpSocket udp,
      TcpListener tcp,
      Channel acceptor) {
    void close() {
      udp.close();
      acceptor.close();
      tcp.closeConnections();
    }
  }

  private DnsServer(Builder builder) {
    threads = new LoopThreads("swarm-dns-" + builder.name + "-");
    Runnable first = builder.first;
    ThreadFactory made =
        work ->
            threads.newThread(() -> {
              first.run();
              work.run();
            });
    loop = new SingleThreadIoEventLoop(null, made, NioIoHandler.newFactory());
    holders = builder.holders;
    askers = builder.askers;
    int ttl = (int) builder.stableTtl.toSeconds();
    Zone zone = new Zone(builder.discovery, builder.holders, ttl);
    Upstreams upstreams = new Upstreams(loop, builder.upstreams);
    responder = new Responder(zone, () -> !upstreams.now().isEmpty());
    udpForwarder = new UdpForwarder(loop, upstreams, builder.chance);
    tcpForwarder = new TcpForwarder(loop, upstreams);
  }

  /**
   * Returns a builder for a DNS server.
   *
   * @param name distinguishes the server's thread from the threads of other servers in this process
   * @param discovery resolves the names of the swarm's services and tasks
   * @param holders maps each IP address in the swarm to the task or service that has it. The server
   *     uses this map to identify clients and to answer reverse lookups. The caller must keep it up
   *     to date
   * @param chance the source of the ids of upstream queries, which must be unpredictable
   */
  public static Builder builder(
      String name, Discovery discovery, AddressHolders holders, Chance chance) {
    return new Builder(name, discovery, holders, chance);
  }

  /** An address on which the server could not listen, with the reason. */
  public record Failure(InetSocketAddress address, IOException cause) {}

  /**
   * The result of {@link #listen}.
   *
   * @param open maps each requested address that is open to the address that was actually bound;
   *     the two differ if port 0 was requested
   * @param failures the addresses that could not be opened, which the next call tries again
   */
  public record Listening(Map<InetSocketAddress, InetSocketAddress> open, List<Failure> failures) {
    /** Creates an instance with immutable copies of the collections. */
    public Listening {
      open = Map.copyOf(open);
      failures = List.copyOf(failures);
    }
  }

  /**
   * Listens on the given addresses, and stops listening on all others.
   *
   * @param addresses maps each address to the networks whose names are visible there to clients
   *     that have no address in the swarm
   * @return a stage with the result; it fails with an {@link UnavailableException} if the server is
   *     closed
   */
  public CompletionStage<Listening> listen(Map<InetSocketAddress, List<NetworkId>> addresses) {
    Map<InetSocketAddress, List<NetworkId>> wanted = new LinkedHashMap<>(addresses);
    CompletableFuture<Listening> result = new CompletableFuture<>();
    try {
      loop.execute(() -> turn = turn.thenCompose(_ -> reconcile(wanted, result)));
    } catch (RejectedExecutionException _) {
      result.completeExceptionally(new UnavailableException("the name server is closed"));
    }
    return result.minimalCompletionStage();
  }

  /**
   * Closes and opens sockets to match {@code wanted}, and completes {@code result}. Calls run one
   * at a time, and the returned future never fails.
   */
  private CompletableFuture<?> reconcile(
      Map<InetSocketAddress, List<NetworkId>> wanted, CompletableFuture<Listening> result) {
    bound
        .entrySet()
        .removeIf(entry -> {
          boolean surplus = !wanted.containsKey(entry.getKey());
          if (surplus) {
            entry.getValue().close();
          }
          return surplus;
        });
    List<Failure> failures = new ArrayList<>();
    CompletableFuture<?> opened = CompletableFuture.completedFuture(null);
    for (Map.Entry<InetSocketAddress, List<NetworkId>> entry : wanted.entrySet()) {
      Bound present = bound.get(entry.getKey());
      if (present != null) {
        present.exchange.serve(entry.getValue());
      } else {
        opened =
            opened.thenCompose(
                _ -> open(entry.getKey(), entry.getValue(), failures, MAX_PORTS_TRIED));
      }
    }
    return opened.thenRun(() -> {
      Map<InetSocketAddress, InetSocketAddress> open = new LinkedHashMap<>();
      bound.forEach((asked, socket) -> open.put(asked, socket.actual));
      result.complete(new Listening(open, failures));
    });
  }

  private CompletableFuture<?> open(
      InetSocketAddress address, List<NetworkId> networks, List<Failure> failures, int tries) {
    QueryHandler exchange =
        new QueryHandler(
            loop, holders, askers, responder, udpForwarder, tcpForwarder, queries, networks);
    CompletableFuture<Void> done = new CompletableFuture<>();
    UdpSocket udp;
    InetSocketAddress actual;
    try {
      udp = UdpSocket.open(loop, address, exchange);
      actual = udp.address();
    } catch (IOException e) {
      failures.add(new Failure(address, e));
      done.complete(null);
      return done;
    }
    TcpListener tcp = new TcpListener(loop, exchange);
    tcp.open(actual)
        .addListener(
            (ChannelFutureListener)
                opened -> {
                  if (opened.isSuccess()) {
                    bound.put(address, new Bound(actual, exchange, udp, tcp, opened.channel()));
                    done.complete(null);
                    return;
                  }
                  udp.close();
                  if (address.getPort() == 0 && tries > 1) {
                    Callbacks.thenRun(
                        open(address, networks, failures, tries - 1), () -> done.complete(null));
                  } else {
                    failures.add(new Failure(address, new IOException(opened.cause())));
                    done.complete(null);
                  }
                });
    return done;
  }

  /** Returns the number of queries that the server has received since it started. */
  public long queries() {
    return queries.sum();
  }

  /**
   * Closes all sockets, stops the server's thread, and waits a bounded time of a few seconds for
   * the thread to exit. This method may be called more than once.
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      try {
        loop.execute(() -> {
          bound.values().forEach(Bound::close);
          bound.clear();
          udpForwarder.close();
        });
      } catch (RejectedExecutionException _) {
        // Ignores the rejection, because another thread has already shut down the loop.
      }
      var _ = loop.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
    if (!loop.inEventLoop()) {
      try {
        loop.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        threads.join(CLOSE_TIMEOUT);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A builder for a {@link DnsServer}. This class is not thread-safe. */
  public static final class Builder {
    private final String name;
    private final Discovery discovery;
    private final AddressHolders holders;
    private final Chance chance;
    private Supplier<List<InetSocketAddress>> upstreams = List::of;
    private Duration stableTtl = Duration.ofSeconds(10);
    private Runnable first = () -> {};
    private @Nullable Askers askers;

    private Builder(String name, Discovery discovery, AddressHolders holders, Chance chance) {
      this.name = name;
      this.discovery = discovery;
      this.holders = holders;
      this.chance = chance;
    }

    /**
     * Sets the servers to which queries for names outside the swarm are forwarded, in order of
     * preference. By default there are none, and such names are reported as nonexistent.
     */
    public Builder upstreams(List<InetSocketAddress> upstreams) {
      List<InetSocketAddress> fixed = List.copyOf(upstreams);
      return upstreams(() -> fixed);
    }

    /**
     * Sets a supplier of upstream servers, for a list that may change. The supplier is called at
     * most once a second on the server's thread, and must not block for long.
     */
    public Builder upstreams(Supplier<List<InetSocketAddress>> upstreams) {
      this.upstreams = upstreams;
      return this;
    }

    /**
     * Sets the object that the server consults about each client. It decides whether an answer must
     * be delayed, and whether the client has other DNS servers to fall back on. By default, every
     * client is answered immediately and is assumed to have no other DNS servers.
     */
    public Builder askers(Askers askers) {
      this.askers = askers;
      return this;
    }

    /**
     * Sets an action that the server's thread runs before anything else, such as entering the
     * network namespace in which the server must listen. By default there is none.
     */
    public Builder onThread(Runnable first) {
      this.first = first;
      return this;
    }

    /**
     * Sets the TTL of the virtual addresses of services. The default is 10 seconds.
     *
     * @throws io.swarm4j.model.InvalidSpecException if the TTL is negative or has more than seven
     *     full days
     */
    public Builder stableTtl(Duration stableTtl) {
      Check.of("DnsServer")
          .that(
              !stableTtl.isNegative() && stableTtl.toDays() <= 7,
              "stableTtl",
              stableTtl,
              "0 seconds to 7 days")
          .orThrow();
      this.stableTtl = stableTtl;
      return this;
    }

    /** Creates the server, which does not listen until {@link DnsServer#listen} is called. */
    public DnsServer build() {
      return new DnsServer(this);
    }
  }
}
