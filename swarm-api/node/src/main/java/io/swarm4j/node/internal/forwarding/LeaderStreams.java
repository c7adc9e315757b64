package io.swarm4j.node.internal.forwarding;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.GrpcErrors;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromStream;
import io.swarm4j.node.internal.rpc.NodeProtocol.ToStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a follower's task streams (logs, exec and attach) through the leader, multiplexed over
 * one gRPC call. A stream ends when the leader changes. It is not reopened, because a command must
 * not run twice. This class is thread-safe.
 */
public final class LeaderStreams implements NodeStreams, AutoCloseable {
  private final ManagerClient client;
  private final Supplier<@Nullable String> leader;
  private @Nullable Connection current;
  private boolean closed;

  /**
   * Creates a forwarder that connects through {@code client} when the first stream is opened.
   *
   * @param leader returns the current address of the leader, or null if it is unknown
   */
  public LeaderStreams(ManagerClient client, Supplier<@Nullable String> leader) {
    this.client = client;
    this.leader = leader;
  }

  @Override
  public Stream open(NodeId node, TaskRequest request, long credit, Consumer<FromTask> receiver) {
    try {
      return connection().open(node, new ToTask.Open(request, credit), receiver);
    } catch (RuntimeException unreachable) {
      receiver.accept(lost(String.valueOf(unreachable.getMessage())));
      return _ -> {};
    }
  }

  private static FromTask.End lost(String why) {
    return new FromTask.End(new Outcome.Failed(Cause.NODE_UNREACHABLE, why));
  }

  private Connection connection() {
    String address = leader.get();
    Connection former;
    Connection present;
    synchronized (this) {
      former = current;
      present = connection(address);
    }
    if (former != null && former != present) {
      former.end("another manager has become the leader");
    }
    return present;
  }

  private Connection connection(@Nullable String address) {
    if (closed || address == null) {
      throw new UnavailableException(
          closed
              ? "this manager is closed"
              : "no manager leads the swarm, as far as this manager knows; try again");
    }
    Connection present = current;
    if (present == null || present.ended || !present.address.equals(address)) {
      present = new Connection(address, client.open(HostPort.parse(address)));
      present.start();
      current = present;
    }
    return present;
  }

  @Override
  public void close() {
    Connection last;
    synchronized (this) {
      closed = true;
      last = current;
    }
    if (last != null) {
      last.end("this manager is closed");
    }
  }

  /** The gRPC call that carries all streams to one leader. */
  private static final class Connection extends ClientCall.Listener<FromStream> {
    private final String address;
    private final ManagedChannel channel;
    private final ClientCall<ToStream, FromStream> call;
    private final Map<Long, Consumer<FromTask>> receivers = new LinkedHashMap<>();
    private long last;
    private volatile boolean ended;

    Connection(String address, ManagedChannel channel) {
      this.address = address;
      this.channel = channel;
      this.call = channel.newCall(NodeProtocol.STREAMS, CallOptions.DEFAULT);
    }

    void start() {
      call.start(this, new Metadata());
      call.request(1);
    }

    Stream open(NodeId node, ToTask.Open open, Consumer<FromTask> receiver) {
      long id;
      synchronized (this) {
        id = ++last;
        receivers.put(id, receiver);
        send(new ToStream(id, node, open));
      }
      if (ended) {
        handle(id, lost("the connection to the leader at " + address + " was lost"));
      }
      return part -> sendPart(id, node, part);
    }

    private synchronized void sendPart(long id, NodeId node, ToTask part) {
      boolean open =
          part instanceof ToTask.Cancel ? receivers.remove(id) != null : receivers.containsKey(id);
      if (open) {
        send(new ToStream(id, node, part));
      }
    }

    /**
     * Sends a message without checking whether the call is ready. gRPC buffers the message if
     * necessary, and the flow-control credit of each stream bounds that buffer.
     */
    private void send(ToStream message) {
      if (!ended) {
        call.sendMessage(message);
      }
    }

    private void handle(long id, FromTask part) {
      Consumer<FromTask> receiver;
      synchronized (this) {
        receiver = part instanceof FromTask.End ? receivers.remove(id) : receivers.get(id);
      }
      if (receiver != null) {
        receiver.accept(part);
      }
    }

    @Override
    public void onMessage(FromStream message) {
      handle(message.stream(), message.part());
      call.request(1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end(GrpcErrors.toException(status, address).getMessage());
    }

    void end(@Nullable String why) {
      List<Long> open;
      synchronized (this) {
        if (!ended) {
          ended = true;
          call.cancel("over", null);
        }
        open = List.copyOf(receivers.keySet());
      }
      open.forEach(id -> handle(id, lost("the leader is unreachable: " + why)));
      channel.shutdown();
    }
  }
}
