package io.swarm4j.stream.internal;

import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.time.Loop;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads the logs of tasks on any nodes as a single stream. The broker filters the lines, merges
 * them by timestamp, and reports any output that is missing.
 *
 * <p>The lines of one task keep their order. Lines of different tasks are ordered by the clocks of
 * their nodes. While logs are being followed, a line that arrives more than 100 ms late is
 * delivered out of order rather than dropped. This class is thread-safe.
 */
public final class LogBroker {
  private final Loop loop;
  private final NodeStreams streams;
  private final Supplier<View> views;
  private final Supplier<ChangeFeed> changes;

  /**
   * Creates a broker that reads logs through a manager.
   *
   * @param loop the loop on which lines are merged and delivered, which must not be the manager's
   *     control loop
   * @param streams opens streams to the nodes
   * @param views supplies the latest committed state
   * @param changes supplies the feed of subsequent changes to the state
   */
  public LogBroker(
      Loop loop, NodeStreams streams, Supplier<View> views, Supplier<ChangeFeed> changes) {
    this.loop = loop;
    this.streams = streams;
    this.views = views;
    this.changes = changes;
  }

  /**
   * Starts reading the logs of the given tasks. No line is delivered until the caller requests
   * lines through the returned subscription.
   *
   * @param receiver the receiver of the lines, which is called on the broker's loop and must not
   *     block
   */
  public LogSubscription read(LogSource source, LogQuery query, LogReceiver receiver) {
    LogReading reading = new LogReading(loop, streams, views, source, query, receiver);
    loop.execute(() -> {
      View view = views.get();
      reading.begin(view, query.follow() ? follow(reading, view) : () -> {});
    });
    return reading;
  }

  private AutoCloseable follow(LogReading reading, View view) {
    Follower follower = new Follower(reading);
    try {
      return changes.get().watch(view.revision(), LogBroker::matters, loop, follower);
    } catch (ConflictException gone) {
      // The manager has installed a snapshot since the view, so the follower must start over.
      return changes.get().follow(view.revision(), loop, follower);
    }
  }

  private static boolean matters(Change change) {
    return change.latest() instanceof Task
        || change.latest() instanceof Node
        || change.latest() instanceof Service;
  }

  private final class Follower implements ChangeFeed.Listener {
    private final LogReading reading;

    Follower(LogReading reading) {
      this.reading = reading;
    }

    @Override
    public void changed(Commit commit, List<Change> commitChanges) {
      reading.changed(commit.after(), commitChanges);
    }

    @Override
    public void lost(long revision) {
      View view = views.get();
      reading.begin(view, follow(reading, view));
    }
  }
}
