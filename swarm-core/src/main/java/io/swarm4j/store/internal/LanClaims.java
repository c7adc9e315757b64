package io.swarm4j.store.internal;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.nio.charset.StandardCharsets;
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
  private static final String KIND = StoredRecord.RESERVED + "lan-claim";

  /** The addresses that a task may still use on a node. */
  public record Claim(TaskId task, NodeId node, List<Ip> addresses) {
    private static Claim of(StoredRecord record) {
      String[] words = new String(record.value().bytes(), StandardCharsets.UTF_8).split(" ", -1);
      return new Claim(
          TaskId.parse(record.name()),
          NodeId.parse(words[0]),
          Stream.of(words).skip(1).map(Ip::parse).toList());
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
    List<String> addresses = new ArrayList<>();
    for (Attachment attachment : task.attachments()) {
      Network network = tx.network(attachment.network());
      if (network != null && network.onLan()) {
        addresses.add(attachment.address().toString());
      }
    }
    if (!addresses.isEmpty() && tx.node(node) != null && of(tx, task.id()) == null) {
      tx.put(
          StoredRecord.of(
              Scope.DEFAULT,
              KIND,
              task.id().toString(),
              Payload.of(node + " " + String.join(" ", addresses))));
    }
  }

  /** Returns the claim of a task, or null if it has none. */
  public static @Nullable Claim of(State state, TaskId task) {
    StoredRecord record = state.record(id(task));
    return record == null ? null : Claim.of(record);
  }

  public static List<Claim> all(State state) {
    return state.records(KIND).stream().map(Claim::of).toList();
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
    for (StoredRecord record : List.copyOf(tx.records(KIND))) {
      if (isOver.test(Claim.of(record))) {
        tx.delete(record.id());
      }
    }
  }

  private static RecordId id(TaskId task) {
    return RecordId.of(Scope.DEFAULT, KIND, task.toString());
  }
}
