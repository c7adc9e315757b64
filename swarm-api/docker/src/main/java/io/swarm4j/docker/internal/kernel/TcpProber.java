package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes a task with a TCP connection to the port of the discard protocol. The task's program does
 * not notice the probe, because the kernel refuses the connection, and that counts as an answer.
 *
 * @param enter moves the calling thread into the host's network namespace
 */
record TcpProber(Runnable enter) implements AwaitedTasks.Prober {
  private static final Logger LOG = LoggerFactory.getLogger(TcpProber.class);
  private static final int DISCARD = 9;

  @Override
  public AwaitedTasks.Probe send(Ip from, Ip to) {
    enter.run();
    SocketChannel channel = null;
    try {
      channel = SocketChannel.open(StandardProtocolFamily.INET);
      channel.configureBlocking(false);
      // Only a packet from the node's own address on an overlay is routed into that overlay.
      channel.bind(new InetSocketAddress(from.toInetAddress(), 0));
      channel.connect(new InetSocketAddress(to.toInetAddress(), DISCARD));
      SocketChannel pending = channel;
      return () -> isUnanswered(pending);
    } catch (IOException failure) {
      LOG.debug("the probe of {} has ended at once", to, failure);
      Closeables.quietly(channel);
      return () -> false;
    }
  }

  private static boolean isUnanswered(SocketChannel channel) {
    try (channel) {
      return !channel.finishConnect();
    } catch (NoRouteToHostException unreachable) {
      return true;
    } catch (ConnectException refused) {
      return false;
    } catch (IOException failure) {
      LOG.debug("a probe has failed on this host", failure);
      return false;
    }
  }
}
