import io.swarm4j.Swarm;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * Moves a volume back and forth between a manager in this JVM and a worker in another one. Each
 * sample also copies the same files with tar, in a random order. The volume's service has no
 * replicas, so the times contain no stop and no start.
 */
public class Moves {
  private static final long BYTES = 1_000_000_000;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long CALL_MILLIS = 50;
  private static final double TICKS = 100;

  /** A host of the test bed, from its line in the output of {@code testbed up}. */
  record Host(String name, String address, String socket, String network) {
    static Host named(String name) {
      return System.getenv("HOSTS")
          .lines()
          .map(line -> line.split("\t"))
          .filter(fields -> fields[1].equals(name))
          .map(fields -> new Host(name, fields[2], fields[3], fields[4]))
          .findAny()
          .orElseThrow();
    }

    Host other() {
      return named(name.equals("h1") ? "h2" : "h1");
    }

    /** Returns the folder in which the test bed keeps this host. */
    Path home() {
      return Path.of(socket).getParent();
    }

    Path volume(String volume) {
      return home().resolve("data/volumes/" + volume + "/_data");
    }

    Process start(String line) throws IOException {
      return new ProcessBuilder("nsenter", "--net=" + network, "bash", "-ec", line)
          .redirectOutput(ProcessBuilder.Redirect.INHERIT)
          .redirectError(ProcessBuilder.Redirect.INHERIT)
          .start();
    }

    void run(String line) throws IOException, InterruptedException {
      if (start(line).waitFor() != 0) {
        throw new IOException(line + " has failed on " + name);
      }
    }

    SwarmNode node(Path work) {
      EngineAddress engine = EngineAddress.of("unix://" + socket);
      return SwarmNode.builder(work.resolve(name))
          .hostname(name)
          .listen(address + ":2377")
          .runtime(DockerRuntime.factory(docker -> docker.engine(engine).pull(PullPolicy.NEVER)))
          .start();
    }
  }

  private final Map<String, List<Double>> figures = new TreeMap<>();
  private final Swarm swarm;
  private final ProcessHandle worker;

  Moves(Swarm swarm, ProcessHandle worker) {
    this.swarm = swarm;
    this.worker = worker;
  }

  public static void main(String[] args) throws Exception {
    Path work = Path.of(args[1]);
    Host first = Host.named("h1");
    if (args[0].equals("worker")) {
      try (SwarmNode node = first.other().node(work)) {
        node.join(args[2], first.address() + ":2377");
        System.in.readAllBytes(); // The input ends with the manager's JVM.
      }
      return;
    }
    try (SwarmNode node = first.node(work)) {
      node.init();
      String token = node.joinToken(Node.NodeRole.WORKER);
      Process worker =
          first.other().start("exec java -Xmx128m -XX:+UseSerialGC Moves worker " + work + " " + token);
      Swarm swarm = node.swarm();
      swarm.services().create(sleeper("probe").withConstraint("node.hostname==h2"));
      swarm.services().awaitConverged("probe", LIMIT);
      for (String files : args.length > 3 ? Stream.of(args).skip(3).toList() : List.of("10", "100000")) {
        new Moves(swarm, worker.toHandle())
            .measure(Integer.parseInt(files), args.length > 2 ? Integer.parseInt(args[2]) : 5);
      }
      worker.getOutputStream().close();
      worker.waitFor();
    }
  }

  private static ServiceSpec sleeper(String name) {
    return ServiceSpec.of(name, "swarm4j/base").withArgs("sleep", "86400").withStopGrace(Duration.ofMillis(100));
  }

  private void measure(int files, int samples) throws Exception {
    String volume = "files-" + files;
    ServiceSpec service = sleeper(volume).withVolume(volume, "/data");
    for (int replicas : new int[] {1, 0}) {
      swarm.services().apply(service.withReplicas(replicas));
      swarm.services().awaitConverged(volume, LIMIT);
    }
    Host home = Host.named(swarm.volumes().get(volume).hostname());
    fill(home.volume(volume), files);
    Random random = new Random(1);
    for (int sample = 0; sample <= samples; sample++, home = home.other()) {
      boolean tarFirst = random.nextBoolean();
      Map<String, Double> now = new TreeMap<>();
      if (tarFirst) {
        copyWithTar(home, volume, now);
      }
      move(home, volume, now);
      if (!tarFirst) {
        copyWithTar(home, volume, now);
      }
      now.put("ratio to tar", now.get("move s") / now.get("tar s"));
      now.put("ratio to tar and sync", now.get("move s") / (now.get("tar s") + now.get("sync s")));
      StringBuilder line = new StringBuilder("{\"files\":" + files + ",\"sample\":" + sample);
      now.forEach((name, value) -> line.append(String.format(Locale.ROOT, ",\"%s\":%.2f", name, value)));
      System.err.println(line + "}");
      if (sample > 0) { // The first sample is the warm-up.
        now.forEach((name, value) -> figures.computeIfAbsent(name, _ -> new ArrayList<>()).add(value));
      }
      swarm.volumes().delete(volume + "@" + home.name());
      while (Files.exists(home.volume(volume).getParent())) {
        Thread.sleep(CALL_MILLIS);
      }
    }
    System.out.println(files + " files: minimum, median and maximum of " + samples + " samples");
    figures.forEach((name, values) -> {
      values.sort(null);
      System.out.printf(
          Locale.ROOT, "  %-28s %8.2f %8.2f %8.2f%n", name, values.getFirst(), values.get(samples / 2), values.getLast());
    });
  }

  private static void fill(Path folder, int files) throws IOException {
    byte[] block = new byte[10_000];
    new Random(1).nextBytes(block);
    for (int i = 0; i < files; i++) {
      Path file = Files.createDirectories(folder.resolve("d" + i / 1000)).resolve("f" + i);
      try (OutputStream out = Files.newOutputStream(file)) {
        for (long left = BYTES / files; left > 0; left -= block.length) {
          out.write(block, 0, (int) Math.min(left, block.length));
        }
      }
    }
  }

  private void copyWithTar(Host from, String volume, Map<String, Double> now) throws Exception {
    Host to = from.other();
    Path copy = Files.createDirectory(to.home().resolve("copy"));
    from.run("tar -C " + from.volume(volume) + " -c . | cat > /dev/null; sync");
    // With nofork, socat only hands the connection to tar.
    Process receiver = to.start("cd " + copy + "; exec socat TCP-LISTEN:7000,reuseaddr 'EXEC:tar -xpf -,nofork'");
    to.run("until ss -ltn | grep -q :7000; do sleep 0.02; done");
    time(
        "tar",
        now,
        () -> {
          from.run("tar -C " + from.volume(volume) + " -cf - . > /dev/tcp/" + to.address() + "/7000");
          return receiver.waitFor();
        });
    time("sync", now, () -> to.start("sync -f " + copy).waitFor());
    to.run("rm -r " + copy);
  }

  private void move(Host from, String volume, Map<String, Double> now) throws Exception {
    from.run("tar -C " + from.volume(volume) + " -c . | cat > /dev/null; sync");
    FutureTask<Integer> move =
        new FutureTask<>(() -> {
          swarm.volumes().move(volume, from.other().name());
          return 0;
        });
    double nodes = cpuOfNodes();
    time(
        "move",
        now,
        () -> {
          Thread.ofPlatform().start(move);
          while (!move.isDone()) {
            // This call shares the worker's connection with the heartbeats and the files.
            long begun = System.nanoTime();
            swarm.tasks().usage("probe.1");
            now.merge("slowest call ms", (System.nanoTime() - begun) / 1e6, Math::max);
            Thread.sleep(CALL_MILLIS);
          }
          return move.get();
        });
    now.put("move CPU s of the nodes", cpuOfNodes() - nodes);
  }

  private double cpuOfNodes() {
    return Stream.of(ProcessHandle.current(), worker).mapToDouble(Moves::cpu).sum();
  }

  private static double cpu(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }

  /** Records the time of an action, and the CPU time of the whole machine meanwhile. */
  private static void time(String name, Map<String, Double> now, Callable<Integer> action) throws Exception {
    double foreign = cpuOfOthers();
    double cpu = cpuOfMachine();
    long begun = System.nanoTime();
    if (action.call() != 0) {
      throw new IOException(name + " has failed");
    }
    now.put(name + " s", (System.nanoTime() - begun) / 1e9);
    now.put(name + " CPU s", cpuOfMachine() - cpu);
    now.put(name + " CPU s of other JVMs", Math.max(0, cpuOfOthers() - foreign));
  }

  /** Returns the CPU time of the JVMs that take no part, which shows whether the machine was idle. */
  private static double cpuOfOthers() {
    ProcessHandle self = ProcessHandle.current();
    return ProcessHandle.allProcesses()
        .filter(each -> each.info().command().orElse("").endsWith("/java"))
        .filter(each -> !each.equals(self) && each.parent().filter(self::equals).isEmpty())
        .mapToDouble(Moves::cpu)
        .sum();
  }

  private static double cpuOfMachine() throws IOException {
    String[] ticks = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +");
    return Stream.of(1, 2, 3, 6, 7).mapToLong(field -> Long.parseLong(ticks[field])).sum() / TICKS;
  }
}
