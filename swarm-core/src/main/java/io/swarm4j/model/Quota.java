package io.swarm4j.model;

/**
 * Limits the total resources that the services with a given label may request. See {@code
 * docs/tenants.md} in the manual.
 *
 * @param label the key of the label that selects the services; null means {@link #NAMESPACE}
 * @param value the value that the label must have
 * @param tasks the maximum number of tasks, or 0 for no limit. A global service counts one task for
 *     each node that it may run on
 * @param nanoCpus the maximum reserved CPU in billionths of a CPU, or 0 for no limit
 * @param memoryBytes the maximum reserved memory in bytes, or 0 for no limit
 * @param ports the maximum number of published ports, or 0 for no limit
 * @since 0.2.0
 */
public record Quota(
    String label, String value, int tasks, long nanoCpus, long memoryBytes, int ports) {

  /** The label that every service of a stack has. Its value is the name of the stack. */
  public static final String NAMESPACE = "com.docker.stack.namespace";

  /**
   * Creates and validates a quota.
   *
   * @param label the key of the label that selects the services; null means {@link #NAMESPACE}
   * @param value the value that the label must have
   * @param tasks the maximum number of tasks, or 0 for no limit
   * @param nanoCpus the maximum reserved CPU in billionths of a CPU, or 0 for no limit
   * @param memoryBytes the maximum reserved memory in bytes, or 0 for no limit
   * @param ports the maximum number of published ports, or 0 for no limit
   * @throws InvalidSpecException if the label is blank, the value is null, or a limit is negative
   */
  public Quota {
    label = Copies.or(label, NAMESPACE);
    Check.of("Quota")
        .that(!label.isBlank(), Fault.Code.MISSING, "label", label, "the key of a label")
        .present(value, "value")
        .that(tasks >= 0, "tasks", tasks, "1 or more, 0 for no limit")
        .that(nanoCpus >= 0, "nanoCpus", nanoCpus, "1 or more, 0 for no limit")
        .that(memoryBytes >= 0, "memoryBytes", memoryBytes, "1 or more, 0 for no limit")
        .that(ports >= 0, "ports", ports, "1 or more, 0 for no limit")
        .orThrow();
  }

  /**
   * {@return a quota without limits for the services of a stack} Add limits with the {@code with}
   * methods.
   *
   * @param name the name of the stack
   */
  public static Quota ofStack(String name) {
    return new Quota(NAMESPACE, name, 0, 0, 0, 0);
  }

  /**
   * {@return a copy of this quota with the given limit on tasks}
   *
   * @param most the maximum number of tasks, or 0 for no limit
   * @throws InvalidSpecException if the limit is negative
   */
  public Quota withTasks(int most) {
    return new Quota(label, value, most, nanoCpus, memoryBytes, ports);
  }

  /**
   * {@return a copy of this quota with the given limit on reserved CPUs}
   *
   * @param most the maximum total number of reserved CPUs, such as 2.5, or 0 for no limit
   * @throws InvalidSpecException if the limit is negative
   */
  public Quota withCpus(double most) {
    return new Quota(label, value, tasks, Math.round(most * 1e9), memoryBytes, ports);
  }

  /**
   * {@return a copy of this quota with the given limit on reserved memory}
   *
   * @param mostBytes the maximum total reserved memory in bytes, or 0 for no limit
   * @throws InvalidSpecException if the limit is negative
   */
  public Quota withMemory(long mostBytes) {
    return new Quota(label, value, tasks, nanoCpus, mostBytes, ports);
  }

  /**
   * {@return a copy of this quota with the given limit on published ports}
   *
   * @param most the maximum number of published ports, or 0 for no limit
   * @throws InvalidSpecException if the limit is negative
   */
  public Quota withPorts(int most) {
    return new Quota(label, value, tasks, nanoCpus, memoryBytes, most);
  }

  /**
   * {@return whether the service has this quota's label and value, and therefore counts against it}
   *
   * @param spec the spec of the service
   */
  public boolean covers(ServiceSpec spec) {
    return value.equals(spec.labels().get(label));
  }
}
