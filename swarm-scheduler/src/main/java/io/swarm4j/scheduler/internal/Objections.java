package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.scheduler.Verdict;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The list of all reasons why a node cannot run a task. Nodes with the same reasons share one
 * instance.
 */
final class Objections {
  private static final int FEW = 4;

  private final List<Finding> findings;
  private final IdentityHashMap<Finding, Objections> more = new IdentityHashMap<>(FEW);
  private List<Verdict.Refusal> refusals = List.of();
  private int nodes;

  /**
   * One of the nodes that were rejected for exactly these reasons. It is the node whose host name
   * sorts first.
   */
  private @Nullable Node first;

  private Objections(List<Finding> findings) {
    this.findings = findings;
  }

  static Objections none() {
    return new Objections(List.of());
  }

  /**
   * Returns a list of reasons for rejecting a node that consists of this list plus {@code finding}.
   * The result is cached, so calls with an equal finding return the same instance.
   */
  Objections and(Finding finding) {
    Objections next = more.get(finding);
    if (next == null) {
      List<Finding> all = new ArrayList<>(findings);
      all.add(finding);
      next = new Objections(all);
      more.put(finding, next);
    }
    return next;
  }

  /**
   * Returns the reasons why the node cannot run the task, in the order in which the placement
   * filters were checked. A summary of all nodes counts each node only under its first reason.
   */
  List<Finding> findings() {
    return findings;
  }

  /**
   * Returns the number of nodes that were rejected for all the reasons that this object holds, and
   * for no others.
   */
  int nodes() {
    return nodes;
  }

  Verdict.Refused refuse(Node node, Checks checks) {
    if (nodes++ == 0) {
      refusals =
          findings.stream()
              .map(finding -> new Verdict.Refusal(checks.name(finding.check()), finding.text()))
              .toList();
    }
    if (first == null || node.hostname().compareTo(first.hostname()) < 0) {
      first = node;
    }
    return new Verdict.Refused(node, refusals);
  }

  /**
   * Returns a suggested remedy for each of the reasons why the nodes cannot run the task. The
   * remedies name one of the rejected nodes as an example.
   */
  List<String> changes() {
    Node node = Objects.requireNonNull(first);
    return findings.stream().map(finding -> finding.changeOn(node)).toList();
  }
}
