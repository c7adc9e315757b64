package io.swarm4j.node.internal.membership;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Derives the swarm's failover time from the settings with which its managers were started. The
 * failover time is the limit within which the tasks of a lost node start elsewhere.
 *
 * <p>The longest value of any manager is used. Each manager derives its Raft election timeout from
 * its own value, so the swarm could not meet a shorter limit. A swarm without a failover time gets
 * one as soon as all managers have the setting. A rolling restart can therefore introduce or change
 * the failover time.
 */
public final class FailoverSettings implements Reconciler {
  /** The engine label in which a node reports its failover setting. */
  private static final String LABEL = "swarm4j.failover";

  /**
   * Returns the given engine labels, plus the label that reports the failover setting if {@code
   * failover} is not null.
   */
  public static Map<String, String> announce(
      Map<String, String> labels, @Nullable Duration failover) {
    Map<String, String> all = new HashMap<>(labels);
    if (failover != null) {
      all.put(LABEL, FailoverTiming.text(failover));
    }
    return all;
  }

  /**
   * Returns the cluster spec with the given failover time, or the unchanged spec if the time is
   * null. The failover time limits how long tasks may take to move off a lost node. If the spec had
   * no failover time, this method also enables rebalancing, so that a returning node gets its share
   * of tasks again.
   */
  public static ClusterSpec apply(ClusterSpec spec, @Nullable Duration failover) {
    return failover == null
        ? spec
        : spec.withFailover(failover).withRebalance(spec.rebalance() || spec.failover() == null);
  }

  /**
   * Returns a warning for the operator if some node is configured with a different failover time
   * than the swarm uses. Returns an empty string otherwise. The failover time is the time within
   * which work moves off a lost node.
   */
  public static String warning(State state) {
    if (state.revision() == 0) {
      return "";
    }
    Duration present = state.cluster().spec().failover();
    List<Node> concerned =
        state.nodes().stream()
            .filter(node ->
                settingOf(node) != null
                    || (isManager(node) && node.status().state() == NodeState.READY))
            .toList();
    if (concerned.stream().allMatch(node -> Objects.equals(settingOf(node), present))) {
      return "";
    }
    return "the nodes have different failover settings ("
        + concerned.stream()
            .map(node -> node.hostname() + ": " + text(settingOf(node)))
            .sorted()
            .collect(Collectors.joining(", "))
        + "); the swarm uses "
        + text(present)
        + ". Start all managers with the same value";
  }

  private static String text(@Nullable Duration failover) {
    return failover == null ? "none" : FailoverTiming.text(failover);
  }

  private static boolean isManager(Node node) {
    return node.role() == NodeRole.MANAGER;
  }

  /**
   * Returns the failover time that a node reports in its engine label, or null if the label is
   * absent or does not contain a valid time.
   */
  private static @Nullable Duration settingOf(Node node) {
    String text = node.description().engineLabels().get(LABEL);
    Duration setting = text == null ? null : FailoverTiming.parse(text);
    return setting != null && FailoverTiming.isPossible(setting) ? setting : null;
  }

  @Override
  public void begin(Control control, Transaction tx) {
    follow(tx);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    if (changes.stream().anyMatch(FailoverSettings::matters)) {
      follow(tx);
    }
  }

  private static boolean matters(Change change) {
    return change.latest() instanceof Cluster
        || (change.before() instanceof Node before && isManager(before))
        || (change.after() instanceof Node after && isManager(after));
  }

  private static void follow(Transaction tx) {
    List<Node> managers = tx.nodes().stream().filter(FailoverSettings::isManager).toList();
    List<Duration> settings =
        managers.stream().map(FailoverSettings::settingOf).filter(Objects::nonNull).toList();
    if (settings.isEmpty()) {
      return;
    }
    Cluster cluster = tx.cluster();
    Duration longest = settings.stream().max(Comparator.naturalOrder()).orElseThrow();
    boolean possible = cluster.spec().failover() != null || settings.size() == managers.size();
    if (possible && !longest.equals(cluster.spec().failover())) {
      tx.put(cluster.withSpec(apply(cluster.spec(), longest)));
    }
  }

  @Override
  public void end() {
    // This reconciler has no state to discard.
  }
}
