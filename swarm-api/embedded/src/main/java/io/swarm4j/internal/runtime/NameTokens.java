package io.swarm4j.internal.runtime;

import io.swarm4j.model.Ip;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each host name an IPv4 address that stands for it in a request to a swarm's proxy, for
 * clients that resolve a name before they connect. All swarms share the table, and it is
 * thread-safe.
 *
 * <p>The addresses are multicast addresses. TCP refuses those, so a client that bypasses the proxy
 * fails at once instead of reaching another server.
 */
public final class NameTokens {
  private static final Ip FIRST = Ip.v4(239, 0, 0, 1);
  private static final Map<String, Ip> TOKENS = new HashMap<>();
  private static final Map<Ip, String> NAMES = new HashMap<>();

  private NameTokens() {}

  /** Returns the address that stands for a host name. */
  public static synchronized Ip of(String host) {
    Ip token = TOKENS.computeIfAbsent(host, _ -> FIRST.plus(NAMES.size()));
    NAMES.put(token, host);
    return token;
  }

  /** Returns the host name that an address stands for, or else the text of the address. */
  public static synchronized String hostOf(Ip address) {
    return NAMES.getOrDefault(address, address.toString());
  }
}
