package io.swarm4j.engine.internal.http;

import io.netty.handler.ssl.SslContext;
import io.netty.util.Version;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** Warns if the application has selected a Netty whose TLS handler has a known vulnerability. */
final class NettyVersion {
  private static final Pattern VERSION = Pattern.compile("4\\.([12])\\.(\\d{1,9})(\\..*)?");
  private static final AtomicBoolean CHECKED = new AtomicBoolean();

  private NettyVersion() {}

  /** Logs the warning, at most once. */
  static void check() {
    if (!CHECKED.getAndSet(true)) {
      version()
          .flatMap(NettyVersion::warning)
          .ifPresent(LoggerFactory.getLogger(HttpServer.class)::warn);
    }
  }

  /**
   * Returns the version of the TLS handler. Maven's metadata would also name the copy inside Ratis.
   */
  static Optional<String> version() {
    return Optional.ofNullable(
            Version.identify(SslContext.class.getClassLoader()).get("netty-handler"))
        .map(Version::artifactVersion);
  }

  static Optional<String> warning(String version) {
    Matcher parts = VERSION.matcher(version);
    return parts.matches()
            && Integer.parseInt(parts.group(2)) < (parts.group(1).equals("1") ? 142 : 22)
        ? Optional.of(
            "The Engine API runs on Netty "
                + version
                + ", so CVE-2026-147405 concerns its TLS ports. Use at least Netty 4.1.142 or 4.2.22. With Spring Boot, set the build's property netty.version")
        : Optional.empty();
  }
}
