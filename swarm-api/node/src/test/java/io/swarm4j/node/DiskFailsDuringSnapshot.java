package io.swarm4j.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A program of {@link FailingWritesTest}. A manager's disk begins to fail while the manager
 * receives a snapshot, and keeps failing until the manager has reported the failure.
 */
final class DiskFailsDuringSnapshot {
  private DiskFailsDuringSnapshot() {}

  public static void main(String[] args) throws IOException {
    Path root = Path.of(args[0]);
    try (ThreeMembers members = new ThreeMembers(root.resolve("disk"))) {
      members.heal();
      for (String kind : List.of("sync", "write")) {
        members.write();
        members.stop(0);
        members.fillSegment();
        members.compact(members.leader());
        Files.writeString(
            root.resolve("fault"),
            kind + " m0/raft/#/tmp/snapshot#/snapshot.#_#\n1 " + kind + " m0/raft/#/tmp/");

        members.start(0);
        TestCluster.awaitTrouble(members.nodes[0], "cannot write its log");

        Files.delete(root.resolve("fault"));
        Files.delete(root.resolve("hits"));
        members.heal();
        members.assertLedgerOn(0);
      }
    }
    System.out.println(FailingWrites.PASSED);
  }
}
