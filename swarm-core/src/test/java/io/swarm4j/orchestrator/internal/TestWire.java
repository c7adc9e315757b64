package io.swarm4j.orchestrator.internal;

import io.swarm4j.agent.internal.ReplicatedLink;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.dispatcher.internal.LocalManagers;
import io.swarm4j.model.UnavailableException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's network link to the current leader. While the link is cut, all messages are dropped. A
 * connection that has lost a message never recovers, because TCP cannot skip data.
 */
final class TestWire implements Managers {
  private final Supplier<@Nullable TestManager> leader;
  private final BooleanSupplier hasOtherManagers;
  private @Nullable Connection latest;
  boolean cut;

  TestWire(Supplier<@Nullable TestManager> leader, BooleanSupplier hasOtherManagers) {
    this.leader = leader;
    this.hasOtherManagers = hasOtherManagers;
  }

  @Override
  public Link connect(Consumer<ToNode> receiver, Runnable closed) {
    TestManager manager = leader.get();
    if (cut || manager == null) {
      throw new UnavailableException("no manager in reach");
    }
    latest = new Connection(manager, receiver, closed);
    return latest;
  }

  /** Makes the current connection drop all messages, including the notice that it was closed. */
  void silence() {
    if (latest != null) {
      latest.dead = true;
      latest.silent = true;
    }
  }

  private final class Connection implements ReplicatedLink {
    private final Link inner;
    private final boolean hadOtherManagers = hasOtherManagers.getAsBoolean();
    private boolean dead;
    private boolean silent;

    Connection(TestManager manager, Consumer<ToNode> receiver, Runnable closed) {
      inner =
          new LocalManagers(manager.dispatcher)
              .connect(
                  message -> {
                    if (passes()) {
                      receiver.accept(message);
                    }
                  },
                  () -> {
                    if (!silent) {
                      closed.run();
                    }
                  });
    }

    private boolean passes() {
      dead |= cut;
      return !dead;
    }

    @Override
    public void send(ToManager message) {
      if (passes()) {
        inner.send(message);
      }
    }

    @Override
    public boolean hasOtherManagers() {
      return hadOtherManagers;
    }

    @Override
    public void close() {
      if (passes()) {
        inner.close();
      }
    }
  }
}
