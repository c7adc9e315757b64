package io.swarm4j.model;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The well-known node labels that control scheduling: pool, reserved resources and overcommit. */
public final class NodeLabels {
  /**
   * Name of the pool that a node belongs to. It takes tasks only of services that have a constraint
   * on this label.
   */
  public static final String POOL = "swarm4j.pool";

  /** CPUs that tasks do not get, such as {@code 0.5}. */
  public static final String RESERVED_CPUS = "swarm4j.reserved.cpus";

  /** Memory that tasks do not get, such as {@code 512m} or {@code 2g}. */
  public static final String RESERVED_MEMORY = "swarm4j.reserved.memory";

  /** How often each CPU may be reserved, such as {@code 1.5}. */
  public static final String CPU_OVERCOMMIT = "swarm4j.cpu.overcommit";

  private static final String POOL_KEY = "node.labels." + POOL;
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,6}(\\.[0-9]{1,9})?");
  private static final Pattern MEMORY = Pattern.compile("([0-9]{1,12})([bkmgt]?)b?");
  private static final String UNITS = "bkmgt";

  private NodeLabels() {}

  /**
   * Checks labels that a user gives a node. What is stored is not checked: earlier versions take
   * any value.
   *
   * @throws InvalidSpecException with each of these labels whose value has no meaning
   */
  public static void check(Map<String, String> labels) {
    Check check = Check.of("NodeSpec");
    check(check, labels, RESERVED_CPUS, NodeLabels::isNumber, "a number of CPUs such as 0.5");
    check(
        check,
        labels,
        CPU_OVERCOMMIT,
        NodeLabels::isFactor,
        "a factor from 0.1 to 100 such as 1.5");
    check(
        check,
        labels,
        RESERVED_MEMORY,
        NodeLabels::isMemory,
        "an amount of memory such as 512m or 2g");
    check.orThrow();
  }

  private static void check(
      Check check,
      Map<String, String> labels,
      String key,
      Predicate<String> isValid,
      String accepted) {
    String value = labels.get(key);
    check.that(value == null || isValid.test(value), "labels." + key, value, accepted);
  }

  private static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  private static boolean isFactor(String text) {
    return isNumber(text) && Double.parseDouble(text) >= 0.1 && Double.parseDouble(text) <= 100;
  }

  private static boolean isMemory(String text) {
    return MEMORY.matcher(text.toLowerCase(Locale.ROOT)).matches();
  }

  /** What is left for tasks of what a node has. A value without meaning has no effect. */
  static Resources capacity(Resources total, Map<String, String> labels) {
    String cpus = labels.get(RESERVED_CPUS);
    String memory = labels.get(RESERVED_MEMORY);
    String factor = labels.get(CPU_OVERCOMMIT);
    if (cpus == null && memory == null && factor == null) {
      return total;
    }
    double nanos =
        total.nanoCpus() - (cpus != null && isNumber(cpus) ? Double.parseDouble(cpus) * 1e9 : 0);
    double times = factor != null && isFactor(factor) ? Double.parseDouble(factor) : 1;
    long bytes = total.memoryBytes() - (memory == null ? 0 : bytes(memory));
    return new Resources(
        Math.max(0, Math.round(nanos * times)), Math.max(0, bytes), total.generic());
  }

  private static long bytes(String text) {
    Matcher parts = MEMORY.matcher(text.toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      return 0;
    }
    int unit = parts.group(2).isEmpty() ? 0 : UNITS.indexOf(parts.group(2));
    return (long) Math.min(Long.MAX_VALUE, Long.parseLong(parts.group(1)) * Math.pow(1024, unit));
  }

  /** Whether a node is open to tasks with these constraints, as far as its pool goes. */
  public static boolean admits(Node node, List<Constraint> constraints) {
    return !node.spec().labels().containsKey(POOL)
        || constraints.stream().anyMatch(constraint -> constraint.key().equalsIgnoreCase(POOL_KEY));
  }
}
