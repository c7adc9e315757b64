package io.swarm4j.raft.internal;

import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReplicatedLogs;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;

/**
 * Creates the Raft logs of managers that run in one JVM and communicate through direct calls.
 *
 * @since 0.2.0
 */
public final class JvmRaftLogs implements ReplicatedLogs {

  /** Creates the factory. This constructor is called by {@link java.util.ServiceLoader}. */
  public JvmRaftLogs() {}

  @Override
  public boolean isIn(Path directory) {
    GroupMigration migration = new GroupMigration(directory);
    migration.finish();
    return !migration.members().isEmpty();
  }

  @Override
  public void begin(Path directory, List<String> managers, View state, Time time) {
    new GroupMigration(directory).begin(managers, state, time);
  }

  @Override
  public List<RaftLog> of(Path directory, List<String> managers, Time time) {
    return of(directory, managers, time, (_, _) -> true);
  }

  @Override
  public List<RaftLog> of(
      Path directory, List<String> managers, Time time, BiPredicate<String, String> carries) {
    GroupMigration migration = new GroupMigration(directory);
    migration.finish();
    Map<String, MemberFile> members = migration.members();
    if (!members.isEmpty() && !hasSameManagers(migration, members, managers)) {
      migration.begin(managers, migration.newestState(members), time);
      members = migration.members();
    }
    KeyRing keys = null;
    JvmNetwork network = new JvmNetwork(carries);
    List<RaftLog> logs = new ArrayList<>();
    Chance chance = time.newChance();
    UUID group =
        members.isEmpty()
            ? new UUID(chance.nextLong(), chance.nextLong())
            : members.values().iterator().next().group();
    for (String manager : managers) {
      Path own = directory.resolve(manager);
      KeyVault vault =
          KeyVault.isIn(own) || members.containsKey(manager)
              ? KeyVault.open(own, null)
              : KeyVault.create(own, keys != null ? keys : KeyRing.create(Chance.secure()));
      keys = vault.ring();
      logs.add(
          new RaftLog(
              RaftOptionsBuilder.builder()
                  .id(manager)
                  .group(group)
                  .directory(own)
                  // Passes the initial members of the Raft group. A manager uses this list only if
                  // it has no log yet, and otherwise uses the list that it has stored.
                  .founders(managers)
                  .transport(new RaftTransport.InJvm(network))
                  .timing(RaftTiming.IN_PROCESS)
                  .keys(vault)
                  .missingKeys(() -> newest(logs))
                  .time(time)
                  .build(),
              /* fixedVoters= */ true));
    }
    return logs;
  }

  /** Returns the key ring of the manager that has the newest data key. */
  private static KeyRing newest(List<RaftLog> logs) {
    return logs.stream()
        .map(RaftLog::keys)
        .max(Comparator.comparingInt(KeyRing::newest))
        .orElseThrow();
  }

  /**
   * Returns whether the data directory contains the logs of exactly the requested managers, all in
   * the same Raft group. A manager without a log also counts as present if it was stopped before
   * its first start had completed. Such a manager is started now.
   */
  private static boolean hasSameManagers(
      GroupMigration migration, Map<String, MemberFile> members, List<String> managers) {
    Set<String> wanted = Set.copyOf(managers);
    return wanted.containsAll(members.keySet())
        && managers.stream()
            .allMatch(manager -> members.containsKey(manager) || migration.neverStarted(manager))
        && members.values().stream().map(MemberFile::group).distinct().count() == 1
        && members.values().stream()
            .map(MemberFile::founders)
            .allMatch(founders -> founders.isEmpty() || wanted.equals(Set.copyOf(founders)));
  }
}
