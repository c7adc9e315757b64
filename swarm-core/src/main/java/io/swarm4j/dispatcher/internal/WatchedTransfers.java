package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.NodeId;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Ends the stream of a transfer whose node has fallen silent about it, because tasks may be waiting
 * for that transfer. A node reports on each open transfer every few seconds, even while no bytes
 * move. This class is thread-safe.
 */
record WatchedTransfers(NodeStreams streams, Loop loop) implements NodeStreams {
  private static final Duration CHECK = Duration.ofSeconds(20);

  @Override
  public Stream open(NodeId node, TaskRequest request, long credit, Consumer<FromTask> receiver) {
    Watch watch = new Watch(new StreamSwitch.Listener(receiver));
    Stream stream = streams.open(node, request, credit, watch::receive);
    loop.execute(() -> watch.check(stream));
    return part -> {
      if (part instanceof ToTask.Cancel) {
        watch.over = true;
      }
      stream.send(part);
    };
  }

  private final class Watch {
    private final StreamSwitch.Listener listener;
    private volatile boolean heard = true;
    private volatile boolean over;

    Watch(StreamSwitch.Listener listener) {
      this.listener = listener;
    }

    void receive(FromTask part) {
      heard = true;
      if (part instanceof FromTask.End) {
        over = true;
      }
      listener.handle(part);
    }

    void check(Stream stream) {
      if (over) {
        return;
      } else if (heard) {
        heard = false;
        loop.schedule(CHECK, () -> check(stream));
      } else {
        stream.send(new ToTask.Cancel());
        listener.handle(
            new FromTask.End(
                new Outcome.Failed(Cause.TIMED_OUT, "the node has stopped answering")));
      }
    }
  }
}
