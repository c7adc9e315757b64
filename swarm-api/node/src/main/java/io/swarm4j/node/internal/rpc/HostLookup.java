package io.swarm4j.node.internal.rpc;

import io.swarm4j.time.internal.ThreadStarts;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the host name of one gRPC channel on a short-lived thread, because channels are opened
 * on event loops, and a name server can take many seconds to answer. The resolver that gRPC brings
 * is not used, because it would send the connection through the JVM's HTTP proxy.
 */
final class HostLookup extends NameResolver.Factory {
  private static final String SCHEME = "swarm4j";

  /** The target with which to build a channel that uses this factory. */
  static final String TARGET = SCHEME + ":///manager";

  private final Supplier<InetSocketAddress> lookup;
  private final ThreadFactory threads;

  /** Creates a factory whose resolver calls {@code lookup}, which may block. */
  HostLookup(Supplier<InetSocketAddress> lookup, ThreadFactory threads) {
    this.lookup = lookup;
    this.threads = threads;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new Resolver();
  }

  private final class Resolver extends NameResolver {
    private final AtomicBoolean lookingUp = new AtomicBoolean();
    private volatile @Nullable Listener listener;

    /** Returns a fixed name, because nodes identify each other by certificate and not by host. */
    @Override
    public String getServiceAuthority() {
      return "manager";
    }

    @Override
    public void start(Listener channel) {
      listener = channel;
      refresh();
    }

    @Override
    public void refresh() {
      if (!lookingUp.getAndSet(true) && !ThreadStarts.tryStart(threads.newThread(this::resolve))) {
        lookingUp.set(false);
        // The channel refreshes the name again after an error.
        Objects.requireNonNull(listener)
            .onError(Status.UNAVAILABLE.withDescription("the JVM cannot start a thread"));
      }
    }

    private void resolve() {
      InetSocketAddress address = lookup.get();
      lookingUp.set(false);
      Listener channel = listener;
      if (channel == null) {
        return;
      }
      if (address.isUnresolved()) {
        String reason = "the host name " + address.getHostString() + " cannot be resolved";
        channel.onError(
            Status.UNAVAILABLE.withDescription(reason).withCause(new UnknownHostException(reason)));
      } else {
        channel.onAddresses(List.of(new EquivalentAddressGroup(address)), Attributes.EMPTY);
      }
    }

    @Override
    public void shutdown() {
      listener = null;
    }
  }
}
