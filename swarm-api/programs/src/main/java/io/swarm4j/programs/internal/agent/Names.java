package io.swarm4j.programs.internal.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.Arrays;
import java.util.stream.Stream;

/** Has the parent resolve names. From Java 18 on, the JDK calls this as a resolver provider. */
public final class Names {
  private static final int MAX_LENGTH = 1024;

  static {
    // The JDK reads this after its first look-up, and its own default hides the system property.
    Security.setProperty(
        "networkaddress.cache.negative.ttl",
        System.getProperty("sun.net.inetaddr.negative.ttl", "0"));
  }

  private Names() {}

  /** The task's host name in place of the machine's. */
  public static String hostName(Object platform) {
    return Settings.HOST_NAME;
  }

  /** The addresses of a name, for Java 17. */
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

  /** The name of an address, for Java 17. */
  public static String byAddress(Object platform, byte[] address) throws UnknownHostException {
    return lookupByAddress(address);
  }

  /** The addresses of a name. */
  public static Stream<InetAddress> lookupByName(String name) throws UnknownHostException {
    return Arrays.stream(byName(Names.class, name));
  }

  /** The name of an address. */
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
