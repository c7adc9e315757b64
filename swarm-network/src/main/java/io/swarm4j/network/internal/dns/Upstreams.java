package io.swarm4j.network.internal.dns;

import io.netty.channel.IoEventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ordered list of DNS servers to which queries for names outside the swarm are forwarded. A
 * machine's servers may change at any time, so the list is reloaded when it is more than a second
 * old. An instance is confined to one event loop.
 */
final class Upstreams {
  private static final long FRESH = Duration.ofSeconds(1).toNanos();

  private final IoEventLoop loop;
  private final Supplier<List<InetSocketAddress>> source;
  private @Nullable List<InetSocketAddress> known;
  private long readAt;

  Upstreams(IoEventLoop loop, Supplier<List<InetSocketAddress>> source) {
    this.loop = loop;
    this.source = source;
  }

  List<InetSocketAddress> now() {
    long now = loop.ticker().nanoTime();
    if (known == null || now - readAt > FRESH) {
      known = source.get();
      readAt = now;
    }
    return known;
  }

  /**
   * Returns a list with only {@code resolver} if that is not null, and the upstream servers
   * otherwise.
   */
  List<InetSocketAddress> or(@Nullable InetSocketAddress resolver) {
    return resolver == null ? now() : List.of(resolver);
  }

  /**
   * Returns whether a reply has the code SERVFAIL, NOTIMP or REFUSED, in which case another server
   * may still be able to answer.
   */
  static boolean declines(byte[] reply) {
    int code = reply[3] & Wire.RESULT;
    return code == Wire.SERVER_FAILURE || code == Wire.NOT_IMPLEMENTED || code == Wire.REFUSED;
  }
}
