package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Request;
import java.net.URI;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Protects against cross-site request forgery and DNS rebinding. Requests from web pages of another
 * origin, and requests for an unknown host name, are rejected with status 403.
 */
public final class OriginGuard {
  private static final Pattern ADDRESS =
      Pattern.compile("(\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-fA-F:.%]+])(:\\d+)?");

  /**
   * The host names that are always allowed: {@code localhost} and its subdomains, which always
   * resolve to this machine, and {@code docker}, which Docker clients send.
   */
  private static final Pattern OWN_NAME =
      Pattern.compile("(localhost|.*\\.localhost|docker)(:\\d+)?");

  private final java.util.Set<String> names;

  /**
   * Creates a guard that allows the given host names, in addition to IP addresses and {@code
   * localhost}.
   */
  public OriginGuard(java.util.Set<String> names) {
    this.names = names;
  }

  public void check(Request request) {
    String host = request.header("Host");
    String wanted = host == null ? "" : host.toLowerCase(Locale.ROOT);
    boolean known =
        wanted.isEmpty()
            || ADDRESS.matcher(wanted).matches()
            || OWN_NAME.matcher(wanted).matches()
            || names.contains(wanted.replaceFirst(":\\d+$", ""))
            || wanted.contains("/") // Older Docker clients send the Unix socket's path as Host.
            || wanted.contains("%2f");
    if (!known) {
      throw new ApiException(
          403,
          "the host name "
              + host
              + " is not allowed for this endpoint; connect by IP address or as localhost, or allow"
              + " the name (EngineApi.Builder.hostName, or --api-names for the port of --api)");
    }
    String origin = request.header("Origin");
    if (origin != null && !isSame(origin, wanted)) {
      throw new ApiException(403, "cross-origin requests from " + origin + " are not allowed");
    }
  }

  private static boolean isSame(String origin, String host) {
    try {
      String authority = URI.create(origin).getAuthority();
      return authority != null && authority.toLowerCase(Locale.ROOT).equals(host);
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }
}
