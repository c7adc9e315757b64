package io.swarm4j.server.internal;

import io.swarm4j.node.SwarmNodeBuilder;
import java.io.PrintStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for the cluster secret of a node that has a member list. */
final class SecretOptions {
  @Option(
      names = "--cluster-secret",
      paramLabel = "SECRET",
      description =
          "The secret that all --members share, at least 16 characters long. Use @FILE to read it"
              + " from a file, or - to read it from the variable SWARM_CLUSTER_SECRET.")
  private @Nullable String secret;

  @Option(
      names = "--former-secret",
      paramLabel = "SECRET",
      description =
          "A second cluster secret that is also accepted while the members switch to a new"
              + " --cluster-secret. Use @FILE to read it from a file, or - to read it from the"
              + " variable SWARM_FORMER_SECRET.")
  private @Nullable String accepted;

  void applyTo(SwarmNodeBuilder builder, PrintStream out) {
    if (secret == null && accepted != null) {
      out.println(
          "warning: --former-secret has no effect without --cluster-secret; add --cluster-secret,"
              + " or remove --former-secret");
    }
    if (secret != null) {
      builder.secret(
          SecretArgument.read(secret, SecretArgument.CLUSTER_SECRET, System.getenv()),
          Stream.ofNullable(accepted)
              .map(each -> SecretArgument.read(each, SecretArgument.FORMER_SECRET, System.getenv()))
              .toArray(String[]::new));
    }
  }
}
