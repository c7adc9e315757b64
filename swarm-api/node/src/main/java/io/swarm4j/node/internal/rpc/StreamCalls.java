package io.swarm4j.node.internal.rpc;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromStream;
import io.swarm4j.node.internal.rpc.NodeProtocol.ToStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The leader's side of forwarded task streams, which routes log, exec and attach streams between
 * followers and the nodes of the tasks.
 *
 * <p>The amount of buffered data is bounded by the flow-control credit that the two ends of each
 * stream grant each other.
 */
public final class StreamCalls implements ServerCallHandler<ToStream, FromStream> {
  private static final NodeStreams.Stream OPENING = _ -> {};

  private final Manager manager;

  public StreamCalls(Manager manager) {
    this.manager = manager;
  }

  @Override
  public ServerCall.Listener<ToStream> startCall(
      ServerCall<ToStream, FromStream> call, Metadata headers) {
    Call mine = new Call(call);
    call.request(1);
    return mine;
  }

  /**
   * The gRPC call from one follower to the leader. It multiplexes all streams that the follower has
   * opened to tasks.
   */
  private final class Call extends ServerCall.Listener<ToStream> {
    private final ServerCall<ToStream, FromStream> call;
    private final Outbox<FromStream> outbox;
    private final Map<Long, NodeStreams.Stream> streams = new ConcurrentHashMap<>();

    Call(ServerCall<ToStream, FromStream> call) {
      this.call = call;
      this.outbox = Outbox.unlimited(call);
    }

    @Override
    public void onMessage(ToStream message) {
      long id = message.stream();
      if (message.part() instanceof ToTask.Open open) {
        open(id, message, open);
      } else {
        boolean last = message.part() instanceof ToTask.Cancel;
        NodeStreams.Stream stream = last ? streams.remove(id) : streams.get(id);
        if (stream != null) {
          stream.send(message.part());
        }
      }
      call.request(1);
    }

    private void open(long id, ToStream message, ToTask.Open open) {
      if (!manager.isLeading()) {
        String why = "the manager that received the request is no longer the leader; try again";
        sendPart(id, new FromTask.End(new Outcome.Failed(Cause.NODE_UNREACHABLE, why)));
        return;
      }
      streams.put(id, OPENING);
      NodeStreams.Stream stream =
          manager
              .dispatcher()
              .streams()
              .open(message.node(), open.request(), open.credit(), part -> sendPart(id, part));
      // Uses replace instead of put, so that a stream that has already ended and removed its entry
      // is not added again.
      streams.replace(id, OPENING, stream);
    }

    private void sendPart(long id, FromTask part) {
      if (part instanceof FromTask.End) {
        streams.remove(id);
      }
      outbox.send(new FromStream(id, part));
    }

    @Override
    public void onReady() {
      outbox.drain();
    }

    @Override
    public void onHalfClose() {
      outbox.close(Status.OK, new Metadata());
      ended();
    }

    @Override
    public void onCancel() {
      outbox.cancelled();
      ended();
    }

    private void ended() {
      streams.values().forEach(stream -> stream.send(new ToTask.Cancel()));
      streams.clear();
    }
  }
}
