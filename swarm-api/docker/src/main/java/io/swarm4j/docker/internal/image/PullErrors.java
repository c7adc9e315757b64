package io.swarm4j.docker.internal.image;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Adds a remedy to the error with which an engine has ended a pull. Engines report the cause only
 * as a text, so an unknown text gets a general remedy. The text selects nothing but the remedy.
 *
 * <p>A remedy must not contain a phrase that {@code Disclosure} reports as a cause, such as "not
 * found", because readers who may not see the whole error would take that phrase for the cause.
 */
final class PullErrors {
  private record Remedy(Pattern errors, String text) {
    Remedy(String errors, String text) {
      this(Pattern.compile(errors, Pattern.CASE_INSENSITIVE), text);
    }
  }

  /** The first match counts. The phrases have spaces, so that no image's name can match them. */
  private static final List<Remedy> REMEDIES =
      List.of(
          new Remedy("no space left", "free some space on the engine's disk"),
          new Remedy(
              "no such host|: lookup ",
              "check the registry's name, and that the engine's name server can resolve it"),
          new Remedy(
              "dial tcp|connection (refused|reset)",
              "check that the registry is running, and that the engine's network and proxy settings"
                  + " let it reach the registry"),
          new Remedy(
              "x509: ",
              "check the registry's certificate, and add its certificate authority to the engine's folder certs.d"),
          new Remedy(
              "HTTP response to HTTPS",
              "enable TLS on the registry, or list it as insecure in the engine's configuration"),
          new Remedy(
              "toomanyrequests: |too many requests",
              "wait until the registry's rate limit has passed, or log in to get a higher limit"),
          new Remedy(
              "no match(ing manifest| for platform)|no image found in",
              "choose an image that was built for the platform"),
          new Remedy(
              "access denied|denied: |unauthorized: |401 unauthorized|403 forbidden|basic auth"
                  + "|authentication required|manifest unknown|not found",
              "check the image's name and tag, and the login for its registry"));

  private static final String GENERAL_REMEDY =
      "check that docker pull can fetch the image on the node";

  private PullErrors() {}

  /** Returns the engine's error, followed by the remedy. */
  static String explain(String error) {
    return error.strip()
        + "; "
        + REMEDIES.stream()
            .filter(remedy -> remedy.errors().matcher(error).find())
            .map(Remedy::text)
            .findFirst()
            .orElse(GENERAL_REMEDY);
  }
}
