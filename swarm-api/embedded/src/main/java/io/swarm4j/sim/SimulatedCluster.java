package io.swarm4j.sim;

import io.swarm4j.Swarm;
import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.dispatcher.internal.Orphans;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A complete swarm that runs on virtual time, with methods that inject faults. Most tests use it
 * through {@code SimulatedSwarm}.
 *
 * <p>The managers and agents are the production code. The replicated log, the network, the load
 * balancers and the tasks are models that this object owns. The models make runs fast and
 * repeatable, but a simulation does not exercise Raft, gRPC or a real runtime.
 *
 * <p>The seed determines all random choices, so the same calls produce the same {@link #trace()}
 * byte for byte. Invariants are checked as time passes, and a violation throws an {@link
 * InvariantViolation} from the call that advances time.
 *
 * <p>This class is not thread-safe. The whole swarm runs on the calling thread, and only during
 * calls that advance time, such as {@link #pass} and {@link #join}.
 */
public final class SimulatedCluster implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofMinutes(2);

  private final SimulationOptions options;
  private final VirtualTime time;
  private final SimulatedNetwork network;
  private final SimulatedConsensus consensus;
  private final SimulatedBalancers balancers;
  private final SimulatedRoles roles;
  private final Supervision supervision;
  private final Trace trace;
  private final MachineRegistry machines;
  private final MachinePower power;
  private final LeaderRequests requests;
  private final List<Runnable> leaderListeners = new ArrayList<>();
  private final Loop users;
  private final Chance chance;
  private final Ids ids;
  private final FaultScript faults;
  private final FaultNames faultNames = new FaultNames(this);
  private @Nullable SimulatedMembers members;

  private SimulatedCluster(SimulationOptions options) {
    this.options = options;
    this.time = new VirtualTime(options.seed());
    this.trace = new Trace(options.keptTrace());
    this.users = time.newLoop("users");
    this.chance = time.newChance();
    this.ids = new Ids(time.newChance());
    this.network = new SimulatedNetwork(time);
    this.consensus =
        new SimulatedConsensus(
            time, network, options.managerNames(), options.fullEntrySize(), this::settings);
    this.machines = new MachineRegistry(time, options, this::starting);
    this.balancers = new SimulatedBalancers(network, time.newLoop("balancers"), machines::isUp);
    this.supervision = new Supervision(this, options);
    this.faults = new FaultScript(this);
    this.roles = new SimulatedRoles(this, consensus, users);
    this.power = new MachinePower(this, consensus, roles);
    this.requests = new LeaderRequests(this, users);
    time.afterEachStep(supervision::afterStep);
  }

  /**
   * Starts a swarm, and advances virtual time until it has a leader and all its nodes are ready.
   *
   * @throws UnavailableException if a stage of the start takes more than two minutes of virtual
   *     time
   */
  public static SimulatedCluster start(SimulationOptions options) {
    SimulatedCluster cluster = create(options);
    cluster.open();
    return cluster;
  }

  /**
   * Returns the Java API of this swarm. Closing it closes this cluster. Most tests use {@code
   * SimulatedSwarm}, which calls this method.
   *
   * @since 0.13.0
   */
  public Swarm newSwarm() {
    return SwarmInternals.swarmOn(SimulatedBackend.host(this));
  }

  /** Creates a swarm without starting it. */
  static SimulatedCluster create(SimulationOptions options) {
    return new SimulatedCluster(options);
  }

  void open() {
    options.managerNames().forEach(name -> machines.add(name, NodeRole.MANAGER));
    machines.all().forEach(power::startManager);
    await(() -> leader() != null, START_LIMIT, "a leader");
    join(
        submit(tx -> {
          tx.put(new Cluster(ids.cluster(), Meta.NEW, options.cluster()));
          options.parts().bootstrap(tx, ids);
          return null;
        }));
    options.workerNames().forEach(name -> machines.add(name, NodeRole.WORKER));
    join(submit(this::enlist));
    machines.all().forEach(power::startNode);
    await(this::allReady, START_LIMIT, "all nodes to become ready");
  }

  /** Registers a listener that is called each time a manager becomes the leader. */
  public void onLeader(Runnable listener) {
    leaderListeners.add(listener);
  }

  void leads(String machine) {
    note(machine + " leads");
    machines.members().forEach(roles::follow);
    leaderListeners.forEach(users::execute);
  }

  private ClusterSpec settings() {
    View view = view();
    return view.revision() == 0 ? options.cluster() : view.cluster().spec();
  }

  private void starting(String machine, SimulatedContainer container) {
    supervision.starting(machine, container);
    if (members != null) {
      members.workers().starting(machine, container.task());
    }
  }

  private @Nullable Void enlist(Transaction tx) {
    for (SimulatedMachine machine : machines.all()) {
      machines.identify(machine, ids.node());
      tx.put(newNode(machine, Map.of()));
    }
    return null;
  }

  private Node newNode(SimulatedMachine machine, Map<String, String> labels) {
    return AgentAssembly.newNode(
        machine.id,
        machine.name,
        NodeSpec.of(machine.role).withLabels(labels),
        machine.address,
        time.now(),
        new Node.ManagerStatus(false, true, machine.address));
  }

  private boolean allReady() {
    View view = view();
    return machines.all().stream()
        .allMatch(machine -> {
          Node node = view.node(machine.id);
          return node != null && node.status().state() == NodeState.READY;
        });
  }

  /** Returns the virtual time on which the swarm runs. */
  public VirtualTime time() {
    return time;
  }

  /** Returns the simulated network, on which a test can change conditions and cut connections. */
  public SimulatedNetwork network() {
    return network;
  }

  /** Returns the trace of the events that have happened in the swarm. */
  public Trace trace() {
    return trace;
  }

  /** Returns the options with which the swarm was started. */
  public SimulationOptions options() {
    return options;
  }

  /** Returns the script that schedules faults in this swarm. */
  public FaultScript faults() {
    return faults;
  }

  /** Returns the swarm's id generator, whose ids are determined by the seed. */
  public Ids ids() {
    return ids;
  }

  /** Returns the names of all machines. The initial managers come first. */
  public List<String> machines() {
    return machines.all().stream().map(machine -> machine.name).toList();
  }

  /** Returns the names of the machines whose node process is running. */
  public List<String> running() {
    return machines.all().stream()
        .filter(SimulatedMachine::isUp)
        .map(machine -> machine.name)
        .toList();
  }

  /**
   * Returns the manager that is the leader, or null if there is no leader or the elected manager
   * has not yet taken over.
   */
  @Nullable Manager leader() {
    String name = consensus.leader();
    Manager manager = name == null ? null : machine(name).manager;
    return manager != null && manager.isLeading() ? manager : null;
  }

  /** Returns the name of the leader's machine, or null if there is no leader. */
  public @Nullable String leaderName() {
    return leader() == null ? null : consensus.leader();
  }

  /** Returns the reconcilers of the leader, or an empty list if there is no leader. */
  List<? extends Reconciler> leaderComponents() {
    String name = leaderName();
    return name == null ? List.of() : machine(name).components;
  }

  /** Returns the latest revision of each running manager, by machine name. */
  Map<String, Long> revisions() {
    Map<String, Long> revisions = new LinkedHashMap<>();
    for (SimulatedMachine machine : machines.all()) {
      if (machine.manager != null) {
        revisions.put(machine.name, machine.manager.store().view().revision());
      }
    }
    return revisions;
  }

  /**
   * Returns the leader's committed state. Without a leader, returns the newest state of any running
   * manager, or an empty view if none is running.
   */
  public View view() {
    Manager leader = leader();
    if (leader != null) {
      return leader.store().view();
    }
    View newest = View.EMPTY;
    for (SimulatedMachine machine : machines.all()) {
      View seen = machine.manager == null ? View.EMPTY : machine.manager.store().view();
      newest = seen.revision() > newest.revision() ? seen : newest;
    }
    return newest;
  }

  /**
   * Returns the leader if there is one, and otherwise any running manager.
   *
   * @throws UnavailableException if no manager is running
   */
  Manager anyManager() {
    Manager leader = leader();
    if (leader != null) {
      return leader;
    }
    return machines.all().stream()
        .map(machine -> machine.manager)
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow(() ->
            new UnavailableException(
                "no manager of the simulated swarm is running; power one on first"));
  }

  /**
   * Returns the runtime that runs the tasks of a machine. A machine gets a new runtime when it
   * restarts after a power loss.
   *
   * @throws NotFoundException if there is no such machine
   */
  public SimulatedRuntime runtime(String machine) {
    return machine(machine).runtime;
  }

  /**
   * Returns whether a machine is a voting member of the managers' log, regardless of whether it is
   * running.
   *
   * @throws NotFoundException if there is no such machine
   */
  public boolean isManager(String machine) {
    return consensus.isVoter(machine(machine).name);
  }

  int managerCount() {
    return consensus.voterCount();
  }

  /**
   * Returns the node id of a machine.
   *
   * @throws NotFoundException if there is no such machine
   */
  public NodeId node(String machine) {
    return machine(machine).id;
  }

  /**
   * Returns the name of the machine that has the given node id, or null if there is no such
   * machine.
   */
  public @Nullable String machineOf(NodeId node) {
    SimulatedMachine machine = machines.of(node);
    return machine == null ? null : machine.name;
  }

  SimulatedMachine machine(String name) {
    return machines.named(name);
  }

  /**
   * Returns the leader's machine if it is running and reachable from the given machine, and
   * otherwise null.
   */
  @Nullable SimulatedMachine leaderFor(SimulatedMachine machine) {
    String name = consensus.leader();
    SimulatedMachine leader = name == null ? null : machine(name);
    return leader != null && leader.isUp() && network.connects(machine.name, leader.name)
        ? leader
        : null;
  }

  /**
   * Submits a request to the leader. If there is no leader, the request waits for an election. Use
   * {@link #join} to wait for the result.
   *
   * @return the request's result, which fails with {@link UnavailableException} if there is no
   *     leader within 30 seconds or if leadership is lost before the request is committed
   */
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return requests.submit(request);
  }

  LeaderRequests requests() {
    return requests;
  }

  /**
   * Advances virtual time until a stage completes, and returns its value.
   *
   * @throws UnavailableException if the stage does not complete within two minutes of virtual time
   * @throws java.util.concurrent.CompletionException if the stage fails
   */
  public <T> T join(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    time.runUntil(future::isDone, START_LIMIT);
    if (!future.isDone()) {
      throw new UnavailableException(
          "the operation did not complete within " + START_LIMIT + " of virtual time");
    }
    return future.join();
  }

  /**
   * Advances virtual time until a condition holds, but by no more than {@code limit}.
   *
   * @return whether the condition became true in time
   */
  @CheckReturnValue
  public boolean await(BooleanSupplier condition, Duration limit) {
    return time.runUntil(condition, limit);
  }

  private void await(BooleanSupplier condition, Duration limit, String what) {
    if (!await(condition, limit)) {
      throw new UnavailableException(
          "timed out after " + limit + " of virtual time while waiting for " + what);
    }
  }

  /** Advances virtual time by the given duration, and runs everything that becomes due. */
  public void pass(Duration span) {
    time.advance(span);
  }

  /**
   * Checks all invariants against the complete current state. The automatic checks cover only the
   * objects that each commit changes.
   *
   * @throws InvariantViolation if an invariant does not hold
   */
  public void check() {
    supervision.checkAll();
  }

  // The following methods add and remove machines and inject faults.

  /**
   * Adds a worker with the given node labels. Its agent starts and connects to a manager once the
   * node is stored.
   *
   * @return the id of the new node, available once the node is stored
   * @throws IllegalArgumentException if a machine with this name already exists
   */
  public CompletionStage<NodeId> addWorker(String name, Map<String, String> labels) {
    SimulatedMachine machine = machines.add(name, NodeRole.WORKER);
    machines.identify(machine, ids.node());
    note("machine " + name + " is added");
    return submit(tx -> tx.put(newNode(machine, labels)).id())
        .whenComplete((_, failure) -> {
          if (failure == null) {
            power.startNode(machine);
          } else {
            machines.remove(machine);
          }
        });
  }

  /**
   * Removes a worker from the swarm permanently, like {@code docker node rm --force}. The machine
   * is discarded once the removal is committed.
   *
   * @throws IllegalArgumentException if the machine is a manager
   * @throws NotFoundException if there is no such machine
   */
  public void removeWorker(String name) {
    SimulatedMachine machine = machine(name);
    if (isManager(name)) {
      throw new IllegalArgumentException(name + " is a manager; demote it before you remove it");
    }
    note("node " + name + " is removed");
    supervision.fencing().forced(name);
    submit(
            tx -> {
              if (tx.node(machine.id) != null) {
                Orphans.orphanAll(tx, machine.id, "Task belonged to a node that has been deleted");
                tx.delete(machine.id);
              }
              return name;
            })
        .whenComplete((_, failure) -> {
          if (failure == null) {
            users.execute(() -> forget(name));
          }
        });
  }

  /**
   * Powers off and discards a machine whose node was removed from the swarm. Does nothing if there
   * is no such machine.
   */
  public void forget(String name) {
    if (machines.has(name)) {
      faultNames.exists(name);
      SimulatedMachine machine = machine(name);
      machines.remove(machine);
      power.stop(machine, true);
      balancers.remove(name);
    }
  }

  /**
   * Powers a machine off. All its tasks are lost, and the managers are not notified.
   *
   * @param losesState whether a manager also loses its disk
   * @throws NotFoundException if there is no such machine
   */
  public void powerOff(String name, boolean losesState) {
    power.off(machine(name), losesState);
  }

  /**
   * Powers a machine off and closes its connection, so that the leader notices the disconnection
   * without waiting for a timeout.
   *
   * @throws NotFoundException if there is no such machine
   * @since 0.3.0
   */
  public void halt(String name) {
    power.halt(machine(name));
  }

  /**
   * Kills the node's process on a machine. The machine's tasks keep running.
   *
   * @throws NotFoundException if there is no such machine
   */
  public void kill(String name) {
    power.kill(machine(name));
  }

  /**
   * Starts a machine that was powered off or killed, and resumes one that was paused. Does nothing
   * if the machine is running normally.
   *
   * @throws NotFoundException if there is no such machine
   */
  public void powerOn(String name) {
    if (members != null) {
      members.start(name);
    } else {
      power.resume(machine(name));
      power.on(machine(name));
    }
  }

  /** Makes the leader step down and continue as a follower. Has no effect if there is no leader. */
  public void deposeLeader() {
    note("leadership is lost");
    consensus.depose();
  }

  /**
   * Compacts the replicated log at the next commit, so that every manager that misses this commit
   * has to catch up from a snapshot.
   */
  void snapshotAtNextCommit() {
    consensus.snapshotAtNextCommit();
  }

  /**
   * Sets the behavior of a manager's disk. Has no effect on a worker.
   *
   * @param delay the time that each write takes, which is zero by default
   * @param full whether the disk rejects all writes
   * @throws NotFoundException if there is no such machine
   */
  public void disk(String name, Duration delay, boolean full) {
    if (isManager(name)) {
      note("disk of " + name + ": " + delay + (full ? ", full" : ""));
      consensus.disk(name, delay, full);
    }
  }

  /** Makes a manager's disk complete no writes until the next call of {@link #disk}. */
  void hangDisk(String name) {
    consensus.hangDisk(name);
  }

  /**
   * Shifts a machine's wall clock relative to the true virtual time. A skew of zero corrects the
   * clock.
   *
   * @throws NotFoundException if there is no such machine
   */
  public void skewClock(String name, Duration skew) {
    SimulatedMachine machine = machine(name);
    note("clock of " + name + " is off by " + skew);
    machine.skew = skew;
    if (machine.manager != null) {
      time.skew(PausableLoop.unwrap(machine.manager.loop()), skew);
    }
    if (machine.agentLoop != null) {
      time.skew(PausableLoop.unwrap(machine.agentLoop), skew);
    }
  }

  /** Makes a task exit with the given code. Does nothing if the task is not running. */
  public void crashTask(TaskId task, int exitCode) {
    onRuntimeOf(task, runtime -> runtime.crash(task, exitCode));
  }

  /**
   * Makes the health probes of a task succeed or fail from now on. Does nothing if the task is not
   * on any machine.
   */
  public void setHealthy(TaskId task, boolean healthy) {
    onRuntimeOf(task, runtime -> runtime.setHealthy(task, healthy));
  }

  private void onRuntimeOf(TaskId id, java.util.function.Consumer<SimulatedRuntime> action) {
    Task task = view().task(id);
    SimulatedMachine machine =
        task == null || task.nodeId() == null ? null : machines.of(task.nodeId());
    if (machine != null) {
      action.accept(machine.runtime);
    }
  }

  /**
   * Ends all faults and cancels the scheduled ones. This starts all machines, restores the network
   * to {@link NetworkConditions#LAN}, and resets disks, clocks and runtimes.
   */
  public void heal() {
    note("all faults cease");
    faults.cancel();
    network.heal();
    for (String name : machines()) {
      disk(name, Duration.ZERO, false);
      skewClock(name, Duration.ZERO);
      powerOn(name);
      machine(name).runtime.recoverFromFaults();
    }
  }

  void note(String what) {
    trace.add(time.elapsed(), what);
  }

  FaultNames faultNames() {
    return faultNames;
  }

  Supervision supervision() {
    return supervision;
  }

  /**
   * Returns the object that runs the managers as copies of one application, which form a swarm from
   * a configured list of addresses. The first call creates the object and powers off all managers.
   */
  SimulatedMembers members() {
    if (members == null) {
      members = new SimulatedMembers(this, consensus);
    }
    return members;
  }

  @Nullable SimulatedMembers membersIfAny() {
    return members;
  }

  /** Assigns a new node id to a machine. */
  void identify(SimulatedMachine machine, NodeId id) {
    machines.identify(machine, id);
  }

  MachinePower power() {
    return power;
  }

  /** Creates an empty runtime for a machine whose previous tasks were lost. */
  SimulatedRuntime newRuntime(SimulatedMachine machine) {
    return machines.newRuntime(machine.name, machine.hardware);
  }

  SimulatedBalancers balancers() {
    return balancers;
  }

  Chance chance() {
    return chance;
  }

  Loop users() {
    return users;
  }

  /** Returns the number of tasks that are running according to the committed state. */
  public long runningTasks() {
    return view().tasks().stream().filter(task -> task.state() == TaskState.RUNNING).count();
  }

  /**
   * Stops all machines and their tasks, which ends the simulation.
   *
   * @throws NotFoundException if the name in a fault has never matched anything
   */
  @Override
  public void close() {

    consensus.close();
    for (SimulatedMachine machine : machines.all()) {
      power.stop(machine, true);
      machine.hardware.close();
    }
    faultNames.requireAllMatched();
  }
}
