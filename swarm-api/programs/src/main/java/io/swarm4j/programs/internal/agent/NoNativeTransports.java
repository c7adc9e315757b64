package io.swarm4j.programs.internal.agent;

import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * A replacement for the system properties that disables Netty's native transports, whose sockets
 * would bypass the JDK and therefore the Java agent.
 *
 * <p>It answers every property that ends in {@code .transport.noNative}. A fixed list of properties
 * would not work, because each library that shades Netty uses its own package name as the prefix.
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

  /**
   * Serializes this object as plain {@link Properties}, because other JVMs do not have this class.
   */
  private Object writeReplace() {
    Properties plain = new Properties();
    plain.putAll(this);
    return plain;
  }
}
