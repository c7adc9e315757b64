package io.swarm4j.network.dns;

import io.netty.channel.IoEventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The servers that are asked for what the swarm does not know, in their order. A machine's may
 * change at any time: they are read again once they are a second old. Confined to one loop.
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

  /** Them, or else the resolver of an asker that has one. */
  List<InetSocketAddress> or(@Nullable InetSocketAddress resolver) {
    return resolver == null ? now() : List.of(resolver);
  }

  /** Whether a server passes a question on, which another one may answer. */
  static boolean declines(byte[] reply) {
    int code = reply[3] & Wire.RESULT;
    return code == Wire.SERVER_FAILURE || code == Wire.NOT_IMPLEMENTED || code == Wire.REFUSED;
  }
}
