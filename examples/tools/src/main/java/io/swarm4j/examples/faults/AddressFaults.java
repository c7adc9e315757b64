package io.swarm4j.examples.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Restarts managers at addresses that other managers had before, as happens to pods and containers.
 * No disk is lost. Each fault ends with all managers running, and throws {@link
 * IllegalStateException} if the cluster has broken a guarantee.
 */
final class AddressFaults {
  /** How long a minority of the managers is given to confirm a write wrongly. */
  private static final Duration MINORITY_WAIT = Duration.ofSeconds(3);

  private final Managers managers;
  private final Switchboard network;
  private final Path directory;
  private final Random random;

  /** The managers of a test run, which are numbered from 1. */
  interface Managers {
    int size();

    ManagerProcess process(int number);

    /** Starts a manager with its own disk. */
    void restart(int number) throws IOException;

    /** Waits until the manager {@code asked} knows a leader, and returns the leader's number. */
    int leader(int asked) throws InterruptedException;

    /** Checks whether a write that begins from now on is confirmed within the limit. */
    boolean confirmsNewWrite(int writer, Duration limit) throws InterruptedException;

    /** Waits until a manager takes part in the cluster. */
    void awaitHealth(int number) throws InterruptedException;
  }

  AddressFaults(Managers managers, Switchboard network, Path directory, Random random) {
    this.managers = managers;
    this.network = network;
    this.directory = directory;
    this.random = random;
  }

  /** Restarts a manager and a random other manager at each other's address. */
  String swap(int manager) throws IOException, InterruptedException {
    int other = others(manager).get(0);
    rotate(List.of(manager, other));
    return "it exchanged its address with m" + other;
  }

  /** Restarts every manager at the address of another manager. */
  String rotateAll() throws IOException, InterruptedException {
    rotate(others());
    return "all managers exchanged their addresses";
  }

  private void rotate(List<Integer> moved) throws IOException, InterruptedException {
    moved.forEach(number -> managers.process(number).kill());
    moveInCircle(moved);
    for (int number : moved) {
      managers.restart(number);
    }
    for (int number : moved) {
      managers.awaitHealth(number);
    }
  }

  /** Gives each of the stopped managers the address of the next one. */
  private void moveInCircle(List<Integer> moved) throws IOException, InterruptedException {
    List<String> addresses = new ArrayList<>(moved.stream().map(network::address).toList());
    Collections.rotate(addresses, 1);
    for (int i = 0; i < moved.size(); i++) {
      network.assign(moved.get(i), addresses.get(i));
      managers.process(moved.get(i)).listenAt(network.listenAddress(moved.get(i)));
    }
  }

  /**
   * Stops two followers, and restarts one of them at the address of the other. Then stops managers
   * until only a minority runs, which must not confirm a write.
   */
  String reuse() throws IOException, InterruptedException {
    int leader = managers.leader(1);
    List<Integer> followers = others(leader);
    int moved = followers.get(0);
    int absent = followers.get(1);
    managers.process(moved).kill();
    managers.process(absent).kill();
    moveInCircle(List.of(moved, absent));
    managers.restart(moved);
    managers.awaitHealth(moved);

    int writer = managers.leader(moved);
    List<Integer> running = new ArrayList<>(List.of(writer));
    if (writer != moved) {
      running.add(moved);
    }
    running.addAll(others(writer, moved, absent));
    List<Integer> stopped = new ArrayList<>(running.subList(managers.size() / 2, running.size()));
    stopped.forEach(number -> managers.process(number).kill());
    if (managers.confirmsNewWrite(writer, MINORITY_WAIT)) {
      throw new IllegalStateException(
          "m"
              + writer
              + " confirmed a write while only "
              + managers.size() / 2
              + " of "
              + managers.size()
              + " managers ran, after m"
              + moved
              + " had got the address of m"
              + absent);
    }

    stopped.add(absent);
    for (int number : stopped) {
      managers.restart(number);
    }
    for (int number : stopped) {
      managers.awaitHealth(number);
    }
    return "m" + moved + " got the address of m" + absent + ", and a minority confirmed nothing";
  }

  /**
   * Stops a manager, and runs the manager of another swarm at its address for a while. Both swarms
   * must keep working, and neither may receive the other's data.
   */
  String lendToAnotherSwarm(int manager) throws IOException, InterruptedException {
    managers.process(manager).kill();
    Path disk = Files.createTempDirectory(directory, "stranger").resolve("data");
    try (ManagerProcess stranger =
        new ManagerProcess(
            disk, "stranger", network.listenAddress(manager), network.prefix(manager))) {
      stranger.require("init");
      stranger.require("write own");
      for (int number : others(manager)) {
        managers.awaitHealth(number);
      }
      Thread.sleep(MINORITY_WAIT.toMillis());
      String stored = stranger.require("all");
      if (!stored.equals("own")) {
        throw new IllegalStateException("the other swarm has the configs " + stored);
      }
    }
    managers.restart(manager);
    managers.awaitHealth(manager);
    return "another swarm had its address";
  }

  /** Returns the numbers of all managers except the given ones, in random order. */
  private List<Integer> others(Integer... except) {
    List<Integer> others =
        new ArrayList<>(IntStream.rangeClosed(1, managers.size()).boxed().toList());
    others.removeAll(List.of(except));
    Collections.shuffle(others, random);
    return others;
  }
}
