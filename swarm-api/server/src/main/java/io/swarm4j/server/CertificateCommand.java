package io.swarm4j.server;

import static io.swarm4j.server.NodeSocket.parameter;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.engine.ClientCertificates.Issued;
import io.swarm4j.engine.json.Fields;
import io.swarm4j.engine.json.Json;
import io.swarm4j.model.SwarmException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j certificate} command, which issues, lists and revokes the certificates of
 * Engine API clients.
 */
@Command(
    name = "certificate",
    scope = ScopeType.INHERIT,
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "Manages the client certificates for the --api of all managers.")
final class CertificateCommand {

  /**
   * The options that select a scope. The default scope must be requested explicitly, so that an
   * omitted option or an unset shell variable never selects it.
   */
  static final class Where {
    @Option(names = "--scope", paramLabel = "SCOPE", description = "The tenant's scope.")
    private @Nullable String scope;

    @Option(
        names = "--default-scope",
        description = "The default scope, whose administrators operate the whole swarm.")
    private boolean isDefault;

    String query() {
      if (!isDefault && (scope == null || scope.isEmpty())) {
        throw new SwarmException("--scope is empty: name a scope, or give --default-scope");
      }
      return parameter("scope", scope == null ? "" : scope);
    }
  }

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Command(name = "issue", description = "Writes a key and its certificate for DOCKER_CERT_PATH.")
  void issue(
      @Mixin NodeSocket node,
      @ArgGroup(multiplicity = "1") Where where,
      @Parameters(paramLabel = "NAME", description = "The client, as the history names it.")
          String name,
      @Option(
              names = "--role",
              required = true,
              paramLabel = "ROLE",
              description = "read, deploy, or administer, which adds exec.")
          String role,
      @Option(
              names = "--days",
              defaultValue = "90",
              paramLabel = "DAYS",
              description = "How long it is valid (default: ${DEFAULT-VALUE}).")
          int days,
      @Option(
              names = "--out",
              required = true,
              paramLabel = "DIR",
              description = "The directory for ca.pem, cert.pem and key.pem.")
          Path directory) {
    String query =
        String.join(
            "&", where.query(), parameter("name", name), parameter("role", role), "days=" + days);
    Fields answer = Json.read(node.ask("POST", "certificates/issue?" + query).getBytes(UTF_8));
    Issued issued =
        new Issued(
            answer.text("Authority", ""), answer.text("Certificate", ""), answer.text("Key", ""));
    try {
      issued.writeTo(directory);
    } catch (SwarmException unwritten) {
      revoked(node, where, issued.fingerprint());
      throw unwritten;
    }
    print("export DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=" + directory.toAbsolutePath().normalize());
  }

  @Command(name = "ls", description = "Lists the certificates of a scope.")
  void list(@Mixin NodeSocket node, @ArgGroup(multiplicity = "1") Where where) {
    print(node.ask("GET", "certificates?" + where.query()));
  }

  @Command(name = "revoke", description = "Revokes certificates, which ends their open streams.")
  void revoke(
      @Mixin NodeSocket node,
      @ArgGroup(multiplicity = "1") Where where,
      @Parameters(
              paramLabel = "NAME",
              description = "A client, for all its certificates, or the fingerprint of one.")
          String name) {
    print(revoked(node, where, name));
  }

  private static String revoked(NodeSocket node, Where where, String name) {
    return node.ask("POST", "certificates/revoke?" + where.query() + "&" + parameter("name", name));
  }

  private void print(String text) {
    spec.commandLine().getOut().println(text);
  }
}
