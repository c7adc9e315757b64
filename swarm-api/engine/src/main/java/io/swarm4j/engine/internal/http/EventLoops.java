package io.swarm4j.engine.internal.http;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.util.concurrent.ThreadFactory;

/** Creates Netty event loop groups in a way that works with both Netty 4.1 and 4.2. */
final class EventLoops {

  private EventLoops() {}

  @SuppressWarnings("deprecation") // Deprecated in Netty 4.2, but 4.1 has no alternative.
  static EventLoopGroup start(int threads, ThreadFactory factory) {
    return new NioEventLoopGroup(threads, factory);
  }
}
