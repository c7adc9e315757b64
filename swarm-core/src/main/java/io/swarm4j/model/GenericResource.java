package io.swarm4j.model;

/** A user-defined resource, such as GPUs or licenses, that nodes offer and tasks reserve. */
public sealed interface GenericResource {

  /** {@return the name of the resource type, such as {@code gpu}} */
  String kind();

  /**
   * A number of interchangeable units of a user-defined resource.
   *
   * @param kind the name of the resource type, such as {@code gpu}
   * @param count the number of units, 0 or more
   */
  record Discrete(String kind, long count) implements GenericResource {
    /**
     * Creates and validates a counted resource.
     *
     * @param kind the name of the resource type, such as {@code gpu}
     * @param count the number of units, 0 or more
     * @throws InvalidSpecException if the kind is blank, or the count is negative
     */
    public Discrete {
      Check.of("GenericResource")
          .that(!kind.isBlank(), Fault.Code.MISSING, "kind", kind, "a name such as gpu")
          .that(count >= 0, "count", count, "0 or more")
          .orThrow();
    }
  }

  /**
   * One individually named unit of a user-defined resource. Nodes advertise named units, and the
   * scheduler assigns them to tasks.
   *
   * @param kind the name of the resource type, such as {@code gpu}
   * @param value the name of this unit, such as the id of a GPU
   */
  record Named(String kind, String value) implements GenericResource {
    /**
     * Creates and validates a named resource unit.
     *
     * @param kind the name of the resource type, such as {@code gpu}
     * @param value the name of this unit, such as the id of a GPU
     * @throws InvalidSpecException if the kind or the value is blank
     */
    public Named {
      Check.of("GenericResource")
          .that(!kind.isBlank(), Fault.Code.MISSING, "kind", kind, "a name such as gpu")
          .that(!value.isBlank(), Fault.Code.MISSING, "value", value, "the name of the unit")
          .orThrow();
    }
  }
}
