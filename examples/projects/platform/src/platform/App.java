package platform;

import java.time.Instant;

/**
 * The stored record of a tenant's app.
 *
 * @param asleep whether the app is scaled to zero because it was idle
 * @param checked when the app was last checked for idleness
 * @param connections the app's total number of connections at that check, or -1 if it has not been
 *     checked since it was deployed or woken
 */
record App(
    String tenant,
    String name,
    Platform.Release release,
    boolean asleep,
    Instant checked,
    long connections) {

  static String host(String tenant, String name) {
    return name + "." + tenant + ".localhost";
  }

  App awake(Instant now) {
    return asleep ? checked(now, -1, false) : this;
  }

  App checked(Instant now, long count, boolean idle) {
    return new App(tenant, name, release, idle, now, count);
  }
}
