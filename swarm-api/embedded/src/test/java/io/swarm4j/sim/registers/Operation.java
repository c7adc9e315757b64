package io.swarm4j.sim.registers;

import java.util.List;

/**
 * A client's call on a register in a linearizability test. A register is a swarm object, such as a
 * service or a record, that stores a small number.
 *
 * @param name distinguishes registers of the same kind
 * @param value the value that the call writes
 * @param seen the result that the client last saw for this register, which a compare-and-set
 *     expects
 */
public record Operation(Kind kind, String name, Type type, int value, Result seen) {
  /**
   * The number of distinct values that the linearizability test writes to a register. A register is
   * the swarm object that the test reads and writes. Some registers consist of two objects, each of
   * which stores one bit of the value.
   */
  public static final int VALUES = 4;

  /** The value that a linearizability test uses when the object under test does not exist. */
  public static final int ABSENT = -1;

  /**
   * The kind of swarm object that the linearizability test uses as a register. A register holds a
   * single value, which the test reads and writes.
   */
  public enum Kind {
    RECORD(Type.PUT, Type.PUT, Type.COMPARE_AND_SET, Type.REMOVE),
    /** The value under test is stored in two records, which one transaction writes together. */
    TRANSACTION(Type.PUT, Type.INCREMENT, Type.SET, Type.REMOVE),
    SERVICE(Type.PUT, Type.CREATE, Type.SET, Type.INCREMENT, Type.COMPARE_AND_SET, Type.REMOVE),
    /**
     * The value that the linearizability test reads and writes is a label of a node. The value is 0
     * until it is first written.
     */
    NODE(Type.SET, Type.SET, Type.INCREMENT, Type.COMPARE_AND_SET),
    /**
     * The linearizability test stores its value in two services, which one stack deployment writes
     * together.
     */
    STACK(Type.PUT, Type.PUT, Type.PUT, Type.SET, Type.SET, Type.REMOVE),
    SCOPE(Type.CREATE, Type.SET, Type.SET, Type.REMOVE);

    @SuppressWarnings("ImmutableEnumChecker") // The list comes from List.of and is immutable.
    private final List<Type> writes;

    Kind(Type... writes) {
      this.writes = List.of(writes);
    }

    /**
     * Returns the write operations that the linearizability test can perform on this kind of
     * object. The test picks from the list at random, so an operation that is listed twice is
     * picked twice as often.
     */
    List<Type> writes() {
      return writes;
    }
  }

  /**
   * The kinds of calls that the linearizability test makes on a register. A register is a swarm
   * object that stores a small number.
   */
  public enum Type {
    READ,
    /** Writes the value. The swarm object under test is created if it does not exist. */
    PUT,
    /**
     * Creates the swarm object that the linearizability test reads and writes. The call is rejected
     * if that object already exists.
     */
    CREATE,
    /**
     * Writes the value to the object under test. The call is rejected if the object does not exist.
     * If the test spreads the value over two objects, only the low bit is written.
     */
    SET,
    /**
     * Adds one to the value of the object under test, modulo {@link Operation#VALUES}. This reveals
     * a call that takes effect twice. The call is rejected if the object does not exist.
     */
    INCREMENT,
    COMPARE_AND_SET,
    REMOVE
  }

  /**
   * The result that a call returned to its client.
   *
   * @param value the value of the register after the call
   * @param version the version of that value, or 0 if the call reports none
   */
  public record Result(Status status, int value, long version) {
    public static final Result REFUSED = new Result(Status.REFUSED, ABSENT, 0);
    public static final Result UNKNOWN = new Result(Status.UNKNOWN, ABSENT, 0);

    /** The result of a successful call that reports neither a value nor a version. */
    public static final Result DONE = new Result(Status.DONE, ABSENT, 0);

    public static Result of(int value, long version) {
      return new Result(Status.VALUE, value, version);
    }

    @Override
    public String toString() {
      return status != Status.VALUE
          ? status.name()
          : (value == ABSENT ? "absent" : value) + (version == 0 ? "" : " at version " + version);
    }
  }

  /** The outcome of a call. */
  public enum Status {
    VALUE,
    DONE,
    REFUSED,
    /** The outcome is unknown. The call may take effect at any later time, or never. */
    UNKNOWN
  }

  /**
   * Returns the name of the object that this call reads or writes, qualified by the kind of the
   * object.
   */
  String register() {
    return kind + " " + name;
  }

  @Override
  public String toString() {
    return switch (type) {
      case READ, INCREMENT, REMOVE -> type.name();
      case PUT, CREATE, SET -> type + " " + value;
      case COMPARE_AND_SET -> type + " " + value + " over " + seen;
    };
  }
}
