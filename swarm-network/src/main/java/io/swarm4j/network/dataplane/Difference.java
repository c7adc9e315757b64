package io.swarm4j.network.dataplane;

/**
 * One difference between the desired and the actual state of a data plane.
 *
 * @param place the object that differs, such as {@code device s4jx4097}
 * @param intended the desired state; empty if the object should not exist
 * @param actual the actual state; empty if the object does not exist
 * @param remedy what the operator must do; empty if an automatic repair is enough or the remedy is
 *     obvious
 */
public record Difference(String place, String intended, String actual, String remedy) {

  /** Creates a difference without a remedy. */
  public Difference(String place, String intended, String actual) {
    this(place, intended, actual, "");
  }

  /** Returns a one-line description for users. */
  @Override
  public String toString() {
    if (!remedy.isEmpty()) {
      return place + ": " + actual + "; " + remedy;
    }
    return place
        + " is not in the desired state (expected: "
        + (intended.isEmpty() ? "nothing" : intended)
        + "; actual: "
        + (actual.isEmpty() ? "nothing" : actual)
        + ")";
  }
}
