package io.swarm4j.examples.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Runs three processes of {@link LoadedMember} with the JVM's default flags. The processes can be
 * paused, so that their compilers and garbage collectors do not slow down the sample of a peer.
 */
final class PausableCluster implements AutoCloseable {
  private static final int SIZE = 3;

  private final BenchFolder folder = BenchFolder.make();
  private final List<BenchProcess> members = new CopyOnWriteArrayList<>();

  /** Kills the members if this JVM exits, because a paused member cannot exit by itself. */
  private final Thread shutdownHook = new Thread(() -> members.forEach(BenchProcess::kill));

  private int leader;
  private List<String> electionsAtStart = List.of();

  /** Starts the members, and waits until all of them are ready. */
  void start() {
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    for (List<String> addresses : SmallCluster.addresses(SIZE)) {
      members.add(
          new BenchProcess(
              LoadedMember.class, folder.path(), "m" + (members.size() + 1), addresses));
    }
    SmallCluster.await(
        members,
        "the members to be ready",
        () ->
            askAll("troubles").stream().allMatch(String::isEmpty)
                && !askAll("complete " + SIZE).contains("false")
                && askAll("leading").contains("true"));
    electionsAtStart = askAll("elections");
    leader = askAll("leading").indexOf("true");
  }

  /**
   * Takes one sample in the leader or in a follower, which is always the same one.
   *
   * @param operation {@code write} or {@code read}
   * @throws IllegalStateException if the leadership has changed since the start
   */
  CommitLoad load(String operation, boolean atLeader, int window, double seconds) {
    BenchProcess member = members.get(atLeader ? leader : (leader + 1) % SIZE);
    String answer =
        member.get(operation + " " + window + " " + seconds + " " + String.join(" ", pids()));
    if (askAll("leading").indexOf("true") != leader
        || !askAll("elections").equals(electionsAtStart)) {
      throw new IllegalStateException(
          "Swarm4J's leader lost the leadership during the run; repeat it on an idle machine");
    }
    return CommitLoad.parse(answer);
  }

  /** Pauses all members during a sample, which must be shorter than half the election timeout. */
  CommitLoad whilePaused(Supplier<CommitLoad> sample) {
    try {
      signal("STOP");
      return sample.get();
    } finally {
      signal("CONT");
    }
  }

  private void signal(String name) {
    List<String> command = new ArrayList<>(List.of(Program.KILL.file(), "-" + name));
    command.addAll(pids());
    try {
      if (new ProcessBuilder(command).start().onExit().join().exitValue() != 0) {
        members.forEach(BenchProcess::requireAlive);
        throw new IllegalStateException("the command " + command + " failed");
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private List<String> pids() {
    return members.stream().map(member -> String.valueOf(member.handle().pid())).toList();
  }

  private List<String> askAll(String command) {
    return members.stream().map(member -> member.get(command)).toList();
  }

  @Override
  public void close() {
    members.forEach(BenchProcess::close);
    folder.close();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
  }
}
