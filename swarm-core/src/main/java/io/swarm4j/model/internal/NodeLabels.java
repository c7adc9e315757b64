package io.swarm4j.model.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Resources;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Defines the node labels that control scheduling. They assign a node to a pool, withhold resources
 * from tasks, or overcommit CPUs. See {@code docs/placement.md} in the manual.
 *
 * @since 0.2.0
 */
public final class NodeLabels {
  /**
   * The node label that assigns a node to a named pool. Such a node runs only the tasks of services
   * that have a constraint on this label.
   */
  public static final String POOL = "swarm4j.pool";

  /** The node label that withholds a number of CPUs from task reservations, such as {@code 0.5}. */
  public static final String RESERVED_CPUS = "swarm4j.reserved.cpus";

  /**
   * The node label that withholds an amount of memory from task reservations, such as {@code 512m}
   * or {@code 2g}.
   */
  public static final String RESERVED_MEMORY = "swarm4j.reserved.memory";

  /**
   * The node label that multiplies the CPUs that tasks can reserve by a factor from 0.1 to 100,
   * such as {@code 1.5}.
   */
  public static final String CPU_OVERCOMMIT = "swarm4j.cpu.overcommit";

  private static final String POOL_KEY = "node.labels." + POOL;
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,6}(\\.[0-9]{1,9})?");
  private static final Pattern MEMORY = Pattern.compile("([0-9]{1,12})([bkmgt]?)b?");
  private static final String UNITS = "bkmgt";

  private NodeLabels() {}

  /**
   * Validates the resource labels that a user sets on a node. Labels that are already stored are
   * not validated, because earlier versions accepted any value.
   *
   * @param labels the labels of the node
   * @throws InvalidSpecException if a label for reserved CPUs, reserved memory or CPU overcommit
   *     has an invalid value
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

  /**
   * {@return the resources that remain for tasks after applying the node's reservation and
   * overcommit labels} A label with an invalid value is ignored.
   *
   * @param total the resources that the node has reported
   * @param labels the labels of the node
   */
  public static Resources capacity(Resources total, Map<String, String> labels) {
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

  /**
   * {@return whether a node's pool admits tasks with the given constraints} A node without a pool
   * admits all tasks. A node in a pool admits only tasks that have a constraint on the {@link
   * #POOL} label.
   *
   * @param node the node to test
   * @param constraints the placement constraints of the task
   */
  public static boolean admits(Node node, List<Constraint> constraints) {
    return !node.spec().labels().containsKey(POOL)
        || constraints.stream().anyMatch(constraint -> constraint.key().equalsIgnoreCase(POOL_KEY));
  }
}
