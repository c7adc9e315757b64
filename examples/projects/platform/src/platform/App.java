package platform;

import java.time.Instant;

/** An app, with its count of {@code connections} when it was last {@code checked} for use. */
record App(
    String tenant, String name, Platform.Release release, boolean asleep, Instant checked,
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
