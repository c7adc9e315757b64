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
  private static final String GROUP = "m0/raft/#/";
  private static final String FOLDER = GROUP + "tmp/snapshot#";
  private static final String FILE = FOLDER + "/snapshot.#_#";

  /** The renames come last, because the manager then has a snapshot that it could lose. */
  private static final List<String> FAULTS =
      List.of(
          fault("sync", FILE, GROUP + "tmp/"),
          fault("write", FILE, GROUP + "tmp/"),
          fault("sync", FILE, FILE),
          fault("write", FILE, FILE),
          fault("rename", GROUP + "sm", GROUP),
          fault("rename", FOLDER, FOLDER));

  private DiskFailsDuringSnapshot() {}

  /** Describes a fault that begins at one file, and then affects all files with a prefix. */
  private static String fault(String call, String first, String prefix) {
    return call + " " + first + "\n1 " + call + " " + prefix;
  }

  public static void main(String[] args) throws IOException {
    Path root = Path.of(args[0]);
    try (ThreeMembers members = new ThreeMembers(root.resolve("disk"))) {
      members.heal();
      for (String fault : FAULTS) {
        System.out.println("fault: " + fault);
        members.write();
        members.stop(0);
        members.fillSegment();
        members.compact(members.leader());
        Files.writeString(root.resolve("fault"), fault);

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
