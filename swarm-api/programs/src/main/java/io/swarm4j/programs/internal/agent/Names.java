package io.swarm4j.programs.internal.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Resolves the host names of a program by sending requests to the node's JVM. On Java 17,
 * instrumented JDK code calls these methods. From Java 18 on, a generated resolver provider calls
 * the lookup methods.
 */
public final class Names {
  private static final int MAX_LENGTH = 1024;

  static {
    // Disables the caching of failed lookups, unless the user has set the system property for it.
    // The setting goes into the security property, whose default value would override the system
    // property. The JDK reads the security property only after the first lookup.
    Security.setProperty(
        "networkaddress.cache.negative.ttl",
        System.getProperty("sun.net.inetaddr.negative.ttl", "0"));
  }

  private Names() {}

  /**
   * Returns the task's host name. This method replaces the JDK's lookup of the machine's host name.
   */
  public static String hostName(Object platform) {
    return Settings.HOST_NAME;
  }

  /** Returns the addresses of a host name. This method replaces the JDK's lookup on Java 17. */
  public static InetAddress[] byName(Object platform, String name) throws UnknownHostException {
    if (name.length() > MAX_LENGTH) {
      throw new UnknownHostException(name);
    }
    String[] literals = ask(Parent.RESOLVE, name).split(" ");
    InetAddress[] found = new InetAddress[literals.length];
    for (int i = 0; i < found.length; i++) {
      found[i] = InetAddress.getByAddress(name, Addresses.literal(literals[i]).getAddress());
    }
    return found;
  }

  /**
   * Returns the host name of an address. This method replaces the JDK's reverse lookup on Java 17.
   */
  public static String byAddress(Object platform, byte[] address) throws UnknownHostException {
    return lookupByAddress(address);
  }

  /**
   * Returns the addresses of a host name. The resolver provider calls this method on Java 18 and
   * later.
   */
  public static Stream<InetAddress> lookupByName(String name) throws UnknownHostException {
    return Arrays.stream(byName(Names.class, name));
  }

  /**
   * Returns the host name of an address. The resolver provider calls this method on Java 18 and
   * later.
   */
  public static String lookupByAddress(byte[] address) throws UnknownHostException {
    return ask(Parent.NAME, InetAddress.getByAddress(address).getHostAddress());
  }

  private static String ask(String question, String argument) throws UnknownHostException {
    try {
      return Parent.ask(question, argument);
    } catch (IOException unknown) {
      throw new UnknownHostException(unknown.getMessage());
    }
  }
}
