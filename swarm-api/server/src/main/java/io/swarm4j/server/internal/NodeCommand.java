package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.docker.SwarmSocket;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.node.internal.Rehearsal;
import io.swarm4j.node.internal.config.RestartDeadline;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.seal.LockedException;
import io.swarm4j.time.RealTime;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j node} command, which runs one node of a swarm until the process receives
 * Ctrl-C or SIGTERM.
 *
 * <p>The fields hold the options, which {@link Settings} completes from the configuration file and
 * the environment. The command runs on the calling thread. It starts the node, creates or joins a
 * swarm if necessary, starts the API and monitoring endpoints, and then blocks until shutdown.
 *
 * <p>{@code --init} is ignored on a node that is already a member, and {@code --join} then only
 * supplies a manager address. The same options can therefore be used for every start, but a
 * mistyped data directory creates a new node.
 *
 * @since 0.2.0
 */
@Command(
    name = "node",
    description =
        "Runs a node of a swarm until Ctrl-C or SIGTERM. To restart an existing node, specify its"
            + " data directory; --init and --join are not needed again.")
public class NodeCommand implements Callable<Integer> {

  /**
   * The options that are accepted only on the command line. Most of them trigger a one-time action,
   * which a configuration file would repeat at every start.
   */
  private static final Set<String> TYPED_ONLY =
      Set.of(
          "--help",
          Settings.FILE_OPTION,
          RestartCheck.OPTION,
          "--force-new-cluster",
          "--dry-run",
          "--backup",
          "--restore",
          "--rehearse",
          "--follow-group",
          "--key");

  /** The mutually exclusive options that determine how the node creates or joins a swarm. */
  static final class Entry {
    @Option(
        names = "--init",
        description =
            "Creates a new swarm with this node as its first manager, unless the node is already a"
                + " member of a swarm.")
    private boolean init;

    @Option(
        names = "--join",
        arity = "2",
        paramLabel = "TOKEN ADDR",
        hideParamSyntax = true,
        description =
            "Joins a swarm through the manager at ADDR. A node that is already a member uses ADDR"
                + " as an additional manager address. TOKEN is the join token, @FILE to read it"
                + " from a file, or - to read it from the variable SWARM_JOIN_TOKEN.")
    private @Nullable List<String> join;

    @Option(
        names = "--members",
        paramLabel = "ADDR,...",
        converter = Readers.Members.class,
        description =
            "Forms a swarm from the managers at these addresses, which include this node. All"
                + " managers must have the same list and the same --cluster-secret, and can start"
                + " in any order.")
    private @Nullable Consumer<SwarmNodeBuilder> members;

    @Option(
        names = "--members-dns",
        paramLabel = "COUNT@NAME",
        converter = Readers.NamedMembers.class,
        description =
            "Like --members, but forms a swarm from COUNT managers at the addresses to which the"
                + " DNS name NAME[:PORT] resolves.")
    private @Nullable Consumer<SwarmNodeBuilder> named;

    @Nullable Consumer<SwarmNodeBuilder> members() {
      return members != null ? members : named;
    }
  }

  @ArgGroup private @Nullable Entry entry;

  @Mixin private SecretOptions secrets = new SecretOptions();

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      converter = Readers.Cluster.class,
      description =
          "The ID of the swarm that the --members have formed. Set it after the first start, so"
              + " that the members can never create a second swarm.")
  private @Nullable Consumer<SwarmNodeBuilder> clusterId;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description =
          "The role that the node expects from --join: manager or worker. A join token for the"
              + " other role is rejected.",
      converter = Readers.Role.class)
  private @Nullable NodeRole role;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "swarm-data",
      description = "The node's data directory (default: ${DEFAULT-VALUE}).")
  private Path data = Path.of("");

  @Mixin private RuntimeOptions runtime = new RuntimeOptions();

  @Mixin private RecoveryOptions recovery = new RecoveryOptions();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      converter = Readers.Name.class,
      description = "The node's name (default: the host name of the machine).")
  private @Nullable String name;

  @Option(
      names = "--listen",
      paramLabel = "ADDR",
      converter = Readers.Address.class,
      description =
          "The address on which the node listens for other nodes while it is a manager (default:"
              + " 0.0.0.0:2377).")
  private @Nullable String listen;

  @Option(
      names = "--advertise",
      paramLabel = "ADDR",
      converter = Readers.Address.class,
      description =
          "The address or network interface at which other nodes reach this node. Set it if the"
              + " machine has several addresses, or is behind NAT.")
  private @Nullable String advertise;

  @Option(
      names = "--data-path-addr",
      paramLabel = "ADDR",
      converter = Readers.Host.class,
      description =
          "The address or network interface for the traffic of tasks between nodes (default: the"
              + " advertised address).")
  private @Nullable String dataPath;

  @Option(
      names = "--engine",
      paramLabel = "SOCKET",
      description = "Serves the Docker Engine API of this node on this Unix socket.")
  private @Nullable Path engine;

  @Option(
      names = "--drain",
      paramLabel = "SECONDS",
      converter = Readers.Seconds.class,
      description =
          "Moves the node's tasks to other nodes before the node stops, and waits up to this many"
              + " seconds for the move. The node receives tasks again after its restart (default:"
              + " 0, which does not move tasks).")
  private Duration drainLimit = Duration.ZERO;

  @Option(
      names = "--election-timeout",
      paramLabel = "MILLISECONDS",
      converter = Readers.ElectionTimeout.class,
      description =
          "How long a manager waits without a message from the leader before it starts an election."
              + " Use the same value on all managers (default: 1000, or a twelfth of --failover if"
              + " that is set).")
  private @Nullable Duration electionTimeout;

  @Option(
      names = "--failover",
      paramLabel = "TIME",
      converter = Readers.Failover.class,
      description =
          "The time within which the tasks of a failed node are restarted on other nodes, from 2s"
              + " to 10m, such as 5s (default: Docker's heartbeat timing).")
  private @Nullable Duration failover;

  @Option(
      names = "--fence-command",
      paramLabel = "FILE",
      description =
          "The program that cuts a silent node off from shared storage before a single writer moves. Use the same program on all managers (default: none).")
  private @Nullable Path fenceCommand;

  @Mixin private ApiOptions remote = new ApiOptions();

  @Mixin private MonitorOptions monitor = new MonitorOptions();

  @Option(
      names = Settings.FILE_OPTION,
      paramLabel = "FILE",
      description =
          "Reads options from this file, in which a line such as `listen = 10.0.0.7:2377` sets the"
              + " option --listen. An environment variable such as SWARM_LISTEN overrides the file,"
              + " and a command-line option overrides both.")
  private @Nullable Path config;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  @SuppressWarnings("unused") // Picocli reads this field.
  private boolean help;

  @Option(names = RestartCheck.OPTION, hidden = true)
  private boolean checksRestart;

  @Spec private @Nullable CommandSpec spec;

  private final JvmImages images;
  private final PrintStream out = System.out;
  private @Nullable List<String> programArguments;
  private @Nullable NodeProcess process;

  /**
   * Creates the command.
   *
   * @param images the Java images that the node's tasks can run in this JVM
   */
  public NodeCommand(JvmImages images) {
    this.images = images;
  }

  /**
   * Returns a command line for this command that also reads options from the configuration file and
   * from environment variables.
   */
  public static CommandLine line(JvmImages images) {
    return line(images, System.getenv());
  }

  public static CommandLine line(JvmImages images, Map<String, String> environment) {
    CommandLine line = new CommandLine(new NodeCommand(images));
    line.getCommandSpec()
        .preprocessor(new Settings(() -> new NodeCommand(images), TYPED_ONLY, environment));
    return line;
  }

  /**
   * Declares that the JVM exists only for this command, so that the node may end and replace it.
   *
   * @param arguments the arguments of the {@code swarm4j} program
   */
  public void ownProcess(List<String> arguments) {
    programArguments = arguments;
  }

  /** The work that runs after the node has started and before it is closed. */
  public interface WhileRunning {
    void accept(SwarmNode node, ShutdownSignal signal) throws Exception;
  }

  @Override
  public Integer call() throws Exception {
    if (recovery.rehearses(data)) {
      runtime.withoutEngine();
    }
    if (checksRestart) {
      Properties running = new Properties();
      running.load(new InputStreamReader(System.in, UTF_8));
      checkRestart(running);
      return 0;
    }
    if (programArguments != null) {
      HangupSignal.handle(() -> out.println("the node ignores SIGHUP while it is starting"));
      requirePortsDuringRestart();
    }
    TemporaryFolder.sweep(runtime.engine(images));
    run((node, signal) -> {
      runtime.warning(images).ifPresent(out::println);
      if (!Systemd.writesToJournal()) {
        out.println("Ctrl-C stops this node; it remains a member.");
      }
      Systemd.notifyReady(out);
      signal.await();
      drain(node);
      runtime.keepLogsForNextStart();
    });
    return process == null ? 0 : process.exitStatus();
  }

  /**
   * Checks that a node with these options could replace the process that has the given settings.
   */
  void checkRestart(Properties running) {
    Launch.requireCompleteProgram();
    monitor.check();
    remote.check();
    new RestartCheck(running, settings()).run(out);
    SwarmNodeBuilder builder = builder(null);
    recovery.applyTo(builder);
    builder.validate();
  }

  /**
   * Fails before the node registers, which would make the managers believe that it has returned.
   */
  private void requirePortsDuringRestart() {
    if (new RestartDeadline(data, new RealTime()).isSet()) {
      List<String> problems = LocalPorts.problems(LocalPorts.endpoints(this::written), List.of());
      if (!problems.isEmpty()) {
        throw new UnavailableException(
            "the node could not start; its containers keep running\n"
                + String.join("\n", problems));
      }
    }
  }

  /** Returns the settings that matter to a restart. None of them is secret. */
  Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(runtime.settings(images));
    settings.put("data", data.toString());
    settings.put("drain", Long.toString(drainLimit.toSeconds()));
    Stream.of(
            "engine",
            "api",
            "monitor",
            "listen",
            "advertise",
            "data-path-addr",
            "members",
            "members-dns")
        .forEach(setting -> settings.put(setting, written(setting)));
    return settings;
  }

  private String written(String setting) {
    return String.join(
        " ", Objects.requireNonNull(spec).findOption("--" + setting).originalStringValues());
  }

  /** Starts the node that the options describe, runs {@code work}, and then closes the node. */
  public void run(WhileRunning work) throws Exception {
    monitor.check();
    remote.check();
    if (engine != null) {
      EngineApi.check(engine);
    }
    SwarmSocket forTasks = engine == null ? null : runtime.swarmSocket(data, images);
    SwarmNode started = recovery.start(builder(forTasks), out);
    if (started == null) {
      return;
    }
    try (ShutdownSignal signal = new ShutdownSignal();
        SwarmNode node = started;
        Closeables endpoints = new Closeables()) {
      signal.interruptBy(node::close);
      process = process(node);
      if (process != null) {
        CleanUpCommand.record(data, runtime.settings(images), node);
      }
      boolean resumed = node.isMember();
      try {
        enter(node);
        // Until here, a signal closed the node immediately to abort its start. Replaces that action
        // with a no-op, so that a signal now leads to a graceful shutdown.
        signal.interruptBy(() -> {});
        openEndpoints(node, signal, forTasks, endpoints);
      } catch (Throwable failure) {
        if (resumed && process != null && !signal.isRequested()) {
          process.abandonStart(failure);
        }
        throw failure;
      }
      if (process != null) {
        process.started(signal);
      }
      work.accept(node, signal);
    }
  }

  private @Nullable NodeProcess process(SwarmNode node) {
    if (programArguments == null) {
      return null;
    }
    ParseResult parsed = Objects.requireNonNull(spec).commandLine().getParseResult();
    boolean repeatable =
        Stream.of("--force-new-cluster", "--restore").noneMatch(parsed::hasMatchedOption);
    String variable = System.getenv("SWARM_CONFIG");
    Path file = config != null || variable == null ? config : Path.of(variable);
    return new NodeProcess(
        node,
        new Launch(programArguments, repeatable, settings(), file),
        new RestartDeadline(data, new RealTime()),
        runtime.engine(images) != null,
        out);
  }

  private void openEndpoints(
      SwarmNode node, ShutdownSignal signal, @Nullable SwarmSocket forTasks, Closeables endpoints)
      throws Exception {
    NodeSeat seat = NodeSeat.of(node);
    NodeMetrics metrics = endpoints.own(new NodeMetrics(seat));
    endpoints.own(serve(node, seat, metrics, forTasks));
    if (recovery.rehearses(data)) {
      out.println(
          Rehearsal.NOTICE); // Tenants and monitors must not take the node for the real one.
    } else {
      endpoints.own(remote.serve(seat, metrics, runtime.engine(images), out));
      endpoints.own(monitor.serve(seat, metrics, out));
    }
    metrics.follow();
    if (process != null && engine != null) {
      endpoints.own(process.serve(engine, signal));
    }
  }

  private SwarmNodeBuilder builder(@Nullable SwarmSocket forTasks) {
    SwarmNodeBuilder builder = SwarmNode.builder(data).publishOnLocalhost(true);
    RestartDeadline.keepForCaller(builder);
    if (listen != null) {
      builder.listen(listen);
    }
    if (entry != null && entry.join != null) {
      builder.managers(List.of(entry.join.get(1)));
    }
    // Sets the failover time even if it is null, which selects Docker's timeouts. Without this
    // call, the builder would use a different default when --members is given.
    builder.failover(failover);
    if (fenceCommand != null) {
      builder.fenceCommand(fenceCommand);
    }
    Consumer<SwarmNodeBuilder> members = members();
    if (members != null) {
      members.accept(builder);
    }
    secrets.applyTo(builder, out);
    remote.applyTo(builder);
    monitor.applyTo(builder);
    if (clusterId != null) {
      clusterId.accept(builder);
    }
    if (electionTimeout != null) {
      builder.electionTimeout(electionTimeout);
    }
    if (name != null) {
      builder.hostname(name);
    }
    if (advertise != null) {
      builder.advertise(advertise);
    }
    if (dataPath != null) {
      builder.dataAddress(dataPath);
    }
    runtime.applyTo(builder, data, images, forTasks);
    return builder;
  }

  private @Nullable Consumer<SwarmNodeBuilder> members() {
    return entry == null ? null : entry.members();
  }

  /**
   * Creates or joins a swarm as the options specify, unless the node is already a member. A locked
   * node is left waiting to be unlocked through the Engine API.
   */
  void enter(SwarmNode node) {
    if (node.isLocked()) {
      if (engine == null) {
        throw LockedException.keyNeeded();
      }
    } else if (node.isMember()) {
      announce(node);
    } else if (members() != null) {
      out.println("node " + node.hostname() + " is waiting for the other members");
      node.whenMember().thenRun(() -> announce(node));
    } else if (entry != null && entry.init) {
      node.init();
      announce(node);
      printJoinInstructions(node);
    } else if (entry != null && entry.join != null) {
      node.join(
          SecretArgument.read(entry.join.get(0), SecretArgument.JOIN_TOKEN, System.getenv()),
          entry.join.get(1),
          role);
      announce(node);
    } else if (engine == null) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          data
              + " does not contain a node yet; use --init to create a swarm, or --join TOKEN ADDR"
              + " to join a swarm");
    }
  }

  private void announce(SwarmNode node) {
    NodeRole is = node.identity().orElseThrow().role();
    out.printf(
        Locale.ROOT,
        "node %s (%s) is a %s%n",
        node.hostname(),
        node.id(),
        is.name().toLowerCase(Locale.ROOT));
  }

  private void printJoinInstructions(SwarmNode node) {
    if (engine != null && (Systemd.writesToJournal() || Image.runsThisProcess())) {
      out.println(
          "to add a node, get a token from 'docker swarm join-token worker' or 'docker swarm"
              + " join-token manager'");
      return;
    }
    for (NodeRole each : List.of(NodeRole.WORKER, NodeRole.MANAGER)) {
      out.printf(
          Locale.ROOT,
          "to add a %s:  %s --join %s %s --data DIR%n",
          each.name().toLowerCase(Locale.ROOT),
          Objects.requireNonNull(spec).qualifiedName(),
          node.joinToken(each),
          node.address());
    }
  }

  private AutoCloseable serve(
      SwarmNode node, NodeSeat seat, NodeMetrics metrics, @Nullable SwarmSocket forTasks) {
    return engine == null
        ? () -> {}
        : NodeSocket.serve(engine, node, seat, metrics, runtime.engine(images), forTasks, out);
  }

  private void drain(SwarmNode node) {
    if (drainLimit.isZero() || !node.isMember()) {
      return;
    }
    try {
      node.drain(drainLimit);
    } catch (SwarmException unheard) {
      out.println(
          "this node could not be drained, so its tasks stop with it: " + unheard.getMessage());
    }
  }
}
