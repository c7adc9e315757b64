package io.swarm4j.sim.internal;

import java.util.List;

/**
 * One call of a client on a register: an object of the swarm that holds one of a few numbers.
 *
 * @param name tells registers of one kind apart
 * @param value what it writes
 * @param seen for a compare-and-set, what the client has last seen of the register
 */
public record Operation(Kind kind, String name, Type type, int value, Result seen) {
  /** A register holds a number below this; one of two objects holds a bit in each. */
  public static final int VALUES = 4;

  /** The value of a register that does not exist. */
  public static final int ABSENT = -1;

  /** What a register is made of. */
  public enum Kind {
    RECORD(Type.PUT, Type.PUT, Type.COMPARE_AND_SET, Type.REMOVE),
    /** Two records, which transactions write together. */
    TRANSACTION(Type.PUT, Type.INCREMENT, Type.SET, Type.REMOVE),
    SERVICE(Type.PUT, Type.CREATE, Type.SET, Type.INCREMENT, Type.COMPARE_AND_SET, Type.REMOVE),
    /** A label of a node; it holds 0 until it is written. */
    NODE(Type.SET, Type.SET, Type.INCREMENT, Type.COMPARE_AND_SET),
    /** Two services, which a deployment writes together. */
    STACK(Type.PUT, Type.PUT, Type.PUT, Type.SET, Type.SET, Type.REMOVE),
    SCOPE(Type.CREATE, Type.SET, Type.SET, Type.REMOVE);

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<Type> writes;

    Kind(Type... writes) {
      this.writes = List.of(writes);
    }

    /** The writes that it has, each as often as it is to be drawn. */
    List<Type> writes() {
      return writes;
    }
  }

  /** What is done to a register. */
  public enum Type {
    READ,
    /** Writes whether it exists or not. */
    PUT,
    /** Is refused if it exists. */
    CREATE,
    /** Is refused unless it exists. Of two objects, it writes the low bit only. */
    SET,
    /** The same with the next value, so that it shows if it takes effect twice. */
    INCREMENT,
    COMPARE_AND_SET,
    REMOVE
  }

  /**
   * What a call has told its client.
   *
   * @param value of the register after the call
   * @param version of that value; 0 if the call tells none
   */
  public record Result(Status status, int value, long version) {
    public static final Result REFUSED = new Result(Status.REFUSED, ABSENT, 0);
    public static final Result UNKNOWN = new Result(Status.UNKNOWN, ABSENT, 0);

    /** Of a call that tells neither value nor version. */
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

  /** How a call has ended. */
  public enum Status {
    VALUE,
    DONE,
    REFUSED,
    /** It may take effect at any later time, or never. */
    UNKNOWN
  }

  /** Names the register. */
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
