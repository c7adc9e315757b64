package io.swarm4j.programs.internal.agent;

import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * System properties that switch off Netty's native transports, whose sockets the JDK does not see.
 * Each library that contains Netty reads the switch under a package name of its own, so no list of
 * properties would be complete.
 */
final class NoNativeTransports extends Properties {
  private static final long serialVersionUID = 1;

  private NoNativeTransports() {}

  static void install() {
    Properties replacement = new NoNativeTransports();
    replacement.putAll(System.getProperties());
    System.setProperties(replacement);
  }

  @Override
  public @Nullable String getProperty(String key) {
    String value = super.getProperty(key);
    return value == null && key.endsWith(".transport.noNative") ? "true" : value;
  }

  /** Other JVMs do not have this class. */
  private Object writeReplace() {
    Properties plain = new Properties();
    plain.putAll(this);
    return plain;
  }
}
