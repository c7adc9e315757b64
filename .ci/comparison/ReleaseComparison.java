import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.store.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Runs seeded sequences of public operations in a simulation, and compares the results of two
 * versions. {@code .ci/compare-releases} compiles this file against each version, so it may use
 * only what all compared versions have.
 *
 * <p>After each step, a run counts for each service the <em>good</em> tasks, which run the current
 * spec on all their rows. A task without volumes has all its rows. A job counts its runs that
 * started on all their rows. The comparison reports the first step of a seed at which the newer
 * version has fewer good tasks. It also reports the first step at which a service runs as many
 * tasks as before on fewer nodes.
 */
public final class ReleaseComparison {
  /** Records with {@code run FIRST COUNT FILE}, and compares with {@code compare FILE FILE}. */
  public static void main(String[] args) throws IOException {
    if (args[0].equals("compare")) {
      System.exit(compare(read(args[1]), read(args[2])) ? 0 : 1);
    }
    List<String> lines = new ArrayList<>();
    int first = Integer.parseInt(args[1]);
    for (int seed = first; seed < first + Integer.parseInt(args[2]); seed++) {
      new Sequence(seed).run().forEach(step -> lines.add(step.toLine()));
    }
    Files.write(Path.of(args[3]), lines);
  }

  private static Map<Integer, List<Step>> read(String file) throws IOException {
    return Files.readAllLines(Path.of(file)).stream()
        .map(Step::parse)
        .collect(Collectors.groupingBy(Step::seed, TreeMap::new, Collectors.toList()));
  }

  /** The result of comparing one seed. */
  private enum Verdict {
    AS_GOOD,
    /** A fault has hit different tasks, so the later steps say nothing. */
    INCOMPARABLE,
    /** Only the reader of two writers is worse off, because those writers are on other nodes. */
    PLACED_DIFFERENTLY,
    /** No task is worse off, but a service depends on fewer nodes. */
    ON_FEWER_NODES,
    WORSE
  }

  private static boolean compare(Map<Integer, List<Step>> before, Map<Integer, List<Step>> after) {
    Map<Verdict, Integer> seeds = new EnumMap<>(Verdict.class);
    before.forEach((seed, steps) -> seeds.merge(compare(steps, after.get(seed)), 1, Integer::sum));
    System.out.println("The verdicts of " + before.size() + " seeds are " + seeds + ".");
    return !seeds.containsKey(Verdict.WORSE);
  }

  private static Verdict compare(List<Step> before, List<Step> after) {
    boolean gathered = false;
    for (int i = 0; i < before.size(); i++) {
      Step former = before.get(i);
      Step latter = after.get(i);
      if (!latter.hit().equals(former.hit())) {
        return gathered ? Verdict.ON_FEWER_NODES : Verdict.INCOMPARABLE;
      }
      List<String> losers =
          former.good().keySet().stream()
              .filter(
                  service -> latter.good().getOrDefault(service, 0) < former.good().get(service))
              .toList();
      if (!losers.isEmpty()) {
        // Only a first deployment promises to put independent writers on one node.
        boolean placed =
            i > 0
                && losers.equals(List.of("shop_backup"))
                && !latter.writers().equals(former.writers());
        Verdict verdict = placed ? Verdict.PLACED_DIFFERENTLY : Verdict.WORSE;
        report(verdict, "fewer tasks of " + losers + " run on all their rows", before, after, i);
        return verdict;
      }
      List<String> narrower =
          former.nodes().keySet().stream()
              .filter(
                  service ->
                      latter.running().getOrDefault(service, 0) >= former.running().get(service))
              .filter(service -> latter.nodes().get(service) < former.nodes().get(service))
              .toList();
      if (!gathered && !narrower.isEmpty()) {
        gathered = true;
        report(Verdict.ON_FEWER_NODES, narrower + " run on fewer nodes", before, after, i);
      }
    }
    return gathered ? Verdict.ON_FEWER_NODES : Verdict.AS_GOOD;
  }

  private static void report(
      Verdict verdict, String why, List<Step> before, List<Step> after, int step) {
    System.out.println("seed " + after.get(step).seed() + " is " + verdict + ": " + why);
    after.subList(0, step + 1).forEach(each -> System.out.println("    " + each.operation()));
    System.out.println("    before: " + before.get(step).tasks());
    System.out.println("    now:    " + after.get(step).tasks());
  }

  /**
   * The result of one step.
   *
   * @param hit the tasks and the rows that a fault has hit. Versions may place tasks differently,
   *     and their results are comparable only as long as faults hit the same
   * @param writers the groups of writers that share a node
   * @param good the number of good tasks of each service
   * @param running the number of running tasks of each service
   * @param nodes the number of nodes on which each service runs
   * @param tasks where the tasks run, or why they wait
   */
  private record Step(
      int seed,
      String operation,
      String hit,
      String writers,
      Map<String, Integer> good,
      Map<String, Integer> running,
      Map<String, Integer> nodes,
      String tasks) {
    String toLine() {
      return String.join(
          "\t", "" + seed, operation, hit, writers, text(good), text(running), text(nodes), tasks);
    }

    private static String text(Map<String, Integer> counts) {
      return counts.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
    }

    static Step parse(String line) {
      String[] fields = line.split("\t", -1);
      return new Step(
          Integer.parseInt(fields[0]),
          fields[1],
          fields[2],
          fields[3],
          counts(fields[4]),
          counts(fields[5]),
          counts(fields[6]),
          fields[7]);
    }

    private static Map<String, Integer> counts(String text) {
      Map<String, Integer> counts = new TreeMap<>();
      for (String count : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
        counts.put(
            count.substring(0, count.indexOf('=')),
            Integer.valueOf(count.substring(count.indexOf('=') + 1)));
      }
      return counts;
    }
  }

  /**
   * The operations of one seed. No draw depends on the swarm, so that all versions get the same
   * ones.
   */
  private static final class Sequence {
    private static final int STEPS = 12;
    private static final List<String> WORKERS = List.of("w1", "w2", "w3");

    /** The mounts that each service of the stack may have. Each volume has one writer. */
    private static final Map<String, List<List<String>>> MOUNTS =
        new TreeMap<>(
            Map.of(
                "db", List.of(List.of("data"), List.of("data", "archive")),
                "app", List.of(List.of("static", "logs"), List.of("static")),
                "proxy", List.of(List.of("static:ro")),
                "shipper", List.of(List.of("logs:ro"), List.of("archive:ro")),
                "backup", List.of(List.of("data:ro"), List.of("data:ro", "static:ro")),
                "web", List.of(List.of())));

    /** The further settings that a service without volumes may have. */
    private static final List<String> SETTINGS =
        List.of(
            "",
            "update_config: {order: start-first}",
            "placement: {max_replicas_per_node: 1}",
            "placement: {constraints: [node.hostname != w2]}",
            "resources: {reservations: {cpus: '2'}}");

    private record Member(List<String> mounts, int replicas, int version, String setting) {}

    private final int seed;
    private final Random random;
    private final SimulatedSwarm sim;
    private final Swarm swarm;
    private final Rows rows;
    private final String policy;
    private final Map<String, Member> stack = new LinkedHashMap<>();
    private String hit = "";

    Sequence(int seed) {
      this.seed = seed;
      random = new Random(seed * 0x9E3779B97F4A7C15L);
      sim =
          SimulatedSwarm.builder()
              .seed(seed)
              .workers(WORKERS.size())
              .image("db", SimulatedImage.INSTANT.withStopDelay(Duration.ofSeconds(6)))
              .image("job", SimulatedImage.exits(Duration.ofSeconds(10), 0))
              .start();
      sim.swarm().nodes().availability("m1", Node.Availability.PAUSE);
      swarm =
          random.nextBoolean() ? sim.swarm() : sim.swarm().scopes().create("acme", ScopeQuota.NONE);
      policy = any(List.of("requires", "requires", "prefers"));
      rows = new Rows(sim);
    }

    List<Step> run() {
      List<Step> steps = new ArrayList<>();
      try (sim) {
        for (String service : MOUNTS.keySet()) {
          if (random.nextInt(4) > 0) {
            stack.put(service, draw(service, 1));
          }
        }
        for (int i = 0; i < STEPS; i++) {
          hit = "";
          Operation operation = i == 0 ? deployment("deploy with " + policy + " " + stack) : next();
          String outcome = "";
          try {
            operation.action.run();
          } catch (SwarmException refused) {
            outcome = " (refused: " + refused.getMessage().lines().findFirst().orElse("") + ")";
          }
          rows.pass(90);
          steps.add(
              new Step(
                  seed,
                  operation.text + outcome,
                  hit,
                  rows.writers(),
                  rows.good(),
                  rows.count(Task::id),
                  rows.count(Task::nodeId),
                  rows.describe()));
        }
      }
      return steps;
    }

    private record Operation(String text, Runnable action) {}

    private <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    private Member draw(String service, int replicas) {
      return new Member(
          any(MOUNTS.get(service)),
          replicas,
          random.nextInt(100),
          service.equals("web") ? any(SETTINGS) : "");
    }

    private Operation next() {
      String service = any(List.copyOf(MOUNTS.keySet()));
      String name = "shop_" + service;
      Member member = stack.get(service);
      int replicas = any(List.of(0, 1, 1, 2, 2, 2, 3));
      switch (member == null ? 0 : random.nextInt(14)) {
        case 0, 1, 2:
          stack.put(service, draw(service, member == null ? 1 : member.replicas));
          return deployment("deploy " + service + " as " + stack.get(service));
        case 3, 4, 5:
          stack.put(service, new Member(member.mounts, replicas, member.version, member.setting));
          return new Operation(
              "scale " + service + " to " + replicas, () -> swarm.services().scale(name, replicas));
        case 6:
          List<String> order = new ArrayList<>(stack.keySet());
          Collections.shuffle(order, random);
          stack.replaceAll((any, each) -> new Member(each.mounts, 2, each.version, each.setting));
          return new Operation(
              "scale to 2 in the order " + order,
              () ->
                  order.forEach(
                      each -> {
                        swarm.services().scale("shop_" + each, 2);
                        rows.pass(3);
                      }));
        case 7:
          stack.remove(service);
          return new Operation("remove " + service, () -> swarm.services().remove(name));
        case 8:
          return new Operation(
              "crash " + service,
              () ->
                  rows.running(task -> rows.serviceOf(task).equals(name))
                      .forEach(task -> sim.cluster().crashTask(task.id(), 1)));
        case 9:
          return job(random.nextBoolean());
        case 10:
          return new Operation("depose the leader", () -> sim.cluster().deposeLeader());
        case 11:
          return new Operation("heal all nodes", this::heal);
        default:
          return fault(name, any(List.of("pause", "drain", "power off")));
      }
    }

    private Operation deployment(String text) {
      StringBuilder file =
          new StringBuilder("volumes: {data: {}, archive: {}, static: {}, logs: {}}\nservices:\n");
      stack.forEach(
          (service, member) ->
              file.append(
                  "  %s: {image: '%s:%s', volumes: %s, deploy: {replicas: %s, labels: {swarm4j.moves.local-data: %s}, %s}}%n"
                      .formatted(
                          service,
                          service,
                          member.version,
                          member.mounts.stream()
                              .map(mount -> "'" + mount.replaceFirst("\\w+", "$0:/$0") + "'")
                              .toList(),
                          member.replicas,
                          policy,
                          member.setting)));
      return new Operation(
          text.replace("Member", ""),
          () -> swarm.stacks().deployText(file.toString(), ComposeOptions.of("shop")));
    }

    private Operation job(boolean readOnly) {
      String name = readOnly ? "dump" : "migrate";
      ServiceSpec spec =
          ServiceSpec.of(name, "job")
              .withMount(Mount.volume("shop_data", "/data").withReadOnly(readOnly))
              .withLabel("swarm4j.moves.local-data", policy)
              .withMode(new ServiceMode.ReplicatedJob(1, 1))
              .withJob(JobPolicy.builder().onRequest(true).build());
      return new Operation(
          "run the job " + name,
          () -> {
            swarm.services().apply(spec);
            swarm.jobs().run(name, Map.of());
          });
    }

    /**
     * Returns a fault of the node that runs the lowest slot of a service, after the end of earlier
     * faults.
     */
    private Operation fault(String service, String kind) {
      return new Operation(
          kind + " the node of " + service,
          () -> {
            heal();
            rows.pass(60);
            Task task =
                rows.running(each -> rows.serviceOf(each).equals(service)).stream()
                    .findFirst()
                    .orElse(null);
            if (task == null) {
              return;
            }
            String machine = sim.cluster().machineOf(task.nodeId());
            hit = rows.on(machine);
            if (kind.equals("power off")) {
              sim.faults().now(InjectedFault.powerOff(machine));
            } else {
              sim.swarm()
                  .nodes()
                  .availability(
                      machine,
                      kind.equals("pause") ? Node.Availability.PAUSE : Node.Availability.DRAIN);
            }
          });
    }

    private void heal() {
      sim.cluster().heal();
      WORKERS.forEach(worker -> sim.swarm().nodes().availability(worker, Node.Availability.ACTIVE));
    }
  }

  /**
   * Models the volumes, because not every version simulates disks. Each task of a service writes
   * one row to each volume that it may write. A writer's rows are those of its slot. A reader or a
   * job expects those of the writer's slot with its own number, or else of the writer's lowest
   * slot.
   */
  private static final class Rows {
    private record Data(String volume, int slot) {}

    private final SimulatedSwarm sim;
    private final Map<Data, Set<TaskId>> confirmed = new HashMap<>();
    private final Map<List<String>, Set<TaskId>> copies = new HashMap<>();
    private final Map<String, SortedSet<Integer>> writingSlots = new HashMap<>();
    private final Map<TaskId, List<Data>> dataAtStart = new HashMap<>();

    /** The writers that have started without their rows. Later tasks do not expect those rows. */
    private final Set<TaskId> startedWithout = new HashSet<>();

    private final Map<String, Integer> goodRuns = new TreeMap<>();

    Rows(SimulatedSwarm sim) {
      this.sim = sim;
    }

    private View view() {
      return sim.cluster().view();
    }

    String serviceOf(Task task) {
      return view().specOf(task).name();
    }

    private List<Mount> mounts(Task task) {
      return view().specOf(task).task().container().mounts();
    }

    private static int number(Task task) {
      return Math.max(1, ((SlotKey.Numbered) task.slot()).number());
    }

    private boolean writes(Task task, Mount mount) {
      return !mount.readOnly() && !view().specOf(task).mode().isJob();
    }

    List<Task> running(Predicate<Task> filter) {
      return view().tasks().stream()
          .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
          .filter(filter)
          .sorted(Comparator.comparing(view()::nameOf))
          .toList();
    }

    void pass(int seconds) {
      for (int i = 0; i < seconds; i += 3) {
        sim.pass(Duration.ofSeconds(3));
        Map<String, SortedSet<Integer>> slots = new HashMap<>();
        for (Task task : view().tasks()) {
          for (Mount mount : task.isDesiredAlive() ? mounts(task) : List.<Mount>of()) {
            if (writes(task, mount)) {
              slots.computeIfAbsent(mount.source(), any -> new TreeSet<>()).add(number(task));
            }
          }
        }
        writingSlots.putAll(slots);
        running(task -> !dataAtStart.containsKey(task.id())).forEach(this::started);
      }
    }

    private void started(Task task) {
      dataAtStart.put(task.id(), mounts(task).stream().map(mount -> data(task, mount)).toList());
      if (view().specOf(task).mode().isJob() && hasAllRows(task)) {
        goodRuns.merge(serviceOf(task), 1, Integer::sum);
      }
      for (Mount mount : mounts(task)) {
        if (writes(task, mount)) {
          Set<TaskId> rows = confirmed.computeIfAbsent(data(task, mount), any -> new HashSet<>());
          if (rows.retainAll(copy(task, mount.source()))) {
            startedWithout.add(task.id());
          }
          rows.add(task.id());
          copy(task, mount.source()).add(task.id());
        }
      }
    }

    private Data data(Task task, Mount mount) {
      SortedSet<Integer> slots = writingSlots.get(mount.source());
      boolean own = writes(task, mount) || slots == null || slots.contains(number(task));
      return new Data(mount.source(), own ? number(task) : slots.first());
    }

    private Set<TaskId> copy(Task task, String volume) {
      return copies.computeIfAbsent(
          List.of(volume, sim.cluster().machineOf(task.nodeId())), any -> new HashSet<>());
    }

    /**
     * Checks one volume. A reader whose writer has yet to start has nothing to read, and does not
     * count.
     */
    private boolean has(Task task, Data data) {
      Set<TaskId> rows = confirmed.get(data);
      return rows == null
          ? !writingSlots.containsKey(data.volume) || view().specOf(task).mode().isJob()
          : copy(task, data.volume).containsAll(rows);
    }

    /**
     * Checks a task's volumes. A running task is never moved, so it may keep the slot that it began
     * with.
     */
    private boolean hasAllRows(Task task) {
      return dataAtStart.get(task.id()).stream().allMatch(data -> has(task, data))
          || mounts(task).stream()
              .allMatch(
                  mount ->
                      has(task, new Data(mount.source(), number(task)))
                          && data(task, mount).slot == number(task));
    }

    Map<String, Integer> good() {
      Map<String, Integer> good = new TreeMap<>(goodRuns);
      for (Task task : running(each -> !view().specOf(each).mode().isJob())) {
        Service service = view().service(task.serviceId());
        if (view().specOf(task).task().equals(service.spec().task())
            && hasAllRows(task)
            && !startedWithout.contains(task.id())) {
          good.merge(service.name(), 1, Integer::sum);
        }
      }
      return good;
    }

    /** Counts the distinct values of a property among the running tasks of each service. */
    Map<String, Integer> count(Function<Task, Object> property) {
      return running(task -> !view().specOf(task).mode().isJob()).stream()
          .collect(
              Collectors.groupingBy(
                  this::serviceOf,
                  TreeMap::new,
                  Collectors.mapping(
                      property, Collectors.collectingAndThen(Collectors.toSet(), Set::size))));
    }

    /** Describes the running tasks of a machine, and the slots of which it has rows. */
    String on(String machine) {
      Set<String> found = new TreeSet<>();
      running(task -> sim.cluster().machineOf(task.nodeId()).equals(machine))
          .forEach(task -> found.add(view().nameOf(task)));
      confirmed.forEach(
          (data, ids) -> {
            if (copies.getOrDefault(List.of(data.volume, machine), Set.of()).stream()
                .anyMatch(ids::contains)) {
              found.add(data.volume + "#" + data.slot);
            }
          });
      return found.toString();
    }

    String writers() {
      return running(task -> mounts(task).stream().anyMatch(mount -> writes(task, mount))).stream()
          .collect(
              Collectors.groupingBy(
                  Task::nodeId, Collectors.mapping(view()::nameOf, Collectors.joining("+"))))
          .values()
          .stream()
          .sorted()
          .toList()
          .toString();
    }

    String describe() {
      return view().tasks().stream()
          .filter(task -> task.isDesiredAlive() && !task.state().isTerminal())
          .map(
              task ->
                  view().nameOf(task)
                      + (task.state() == TaskState.RUNNING
                          ? "@" + sim.cluster().machineOf(task.nodeId())
                          : " waits (" + task.status().err().split(";", 2)[0].strip() + ")"))
          .sorted()
          .collect(Collectors.joining(", "));
    }
  }
}
