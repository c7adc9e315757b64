package io.swarm4j.store.internal;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the LAN addresses of tasks that the swarm has given up without a report from their node.
 * Such a task may still run. Unlike an overlay, the LAN would then deliver packets to both owners
 * of an address.
 *
 * <p>A claim lasts until the node reports the task's end or is removed. It outlasts the task, its
 * service and its network, so that it also holds when a stack is removed and deployed again.
 */
public final class LanClaims {
  private static final RecordKind<Claim> RECORDS =
      RecordKind.of(
          StoredRecord.RESERVED + "lan-claim",
          RecordFormat.fields(" ", Claim::fields, Claim::parse));

  /** The addresses that a task may still use on a node. */
  public record Claim(TaskId task, NodeId node, List<Ip> addresses) {
    private static Claim parse(String task, List<String> fields) {
      return new Claim(
          TaskId.parse(task),
          NodeId.parse(fields.getFirst()),
          fields.stream().skip(1).map(Ip::parse).toList());
    }

    private List<String> fields() {
      return Stream.concat(Stream.of(node.toString()), addresses.stream().map(Ip::toString))
          .toList();
    }
  }

  private LanClaims() {}

  /**
   * Keeps the LAN addresses of a task that is about to be ended or deleted without a report from
   * its node.
   */
  public static void keep(Transaction tx, Task task) {
    NodeId node = task.nodeId();
    if (node == null || task.state().isTerminal() || task.state().isBefore(TaskState.ASSIGNED)) {
      return;
    }
    List<Ip> addresses = new ArrayList<>();
    for (Attachment attachment : task.attachments()) {
      Network network = tx.network(attachment.network());
      if (network != null && network.onLan()) {
        addresses.add(attachment.address());
      }
    }
    if (!addresses.isEmpty() && tx.node(node) != null && of(tx, task.id()) == null) {
      RECORDS.put(tx, task.id(), new Claim(task.id(), node, addresses));
    }
  }

  /** Returns the claim of a task, or null if it has none. */
  public static @Nullable Claim of(State state, TaskId task) {
    StoredRecord record = RECORDS.find(state, task);
    return record == null ? null : RECORDS.read(record);
  }

  public static List<Claim> all(State state) {
    return RECORDS.all(state).stream().map(RECORDS::read).toList();
  }

  /** Ends the claims of those tasks on a node that are known to have ended. */
  public static void release(Transaction tx, NodeId node, Predicate<TaskId> hasEnded) {
    releaseIf(tx, claim -> claim.node().equals(node) && hasEnded.test(claim.task()));
  }

  /** Ends the claims of all nodes that have been removed. */
  public static void releaseRemovedNodes(Transaction tx) {
    releaseIf(tx, claim -> tx.node(claim.node()) == null);
  }

  private static void releaseIf(Transaction tx, Predicate<Claim> isOver) {
    for (StoredRecord record : List.copyOf(RECORDS.all(tx))) {
      if (isOver.test(RECORDS.read(record))) {
        tx.delete(record.id());
      }
    }
  }
}
