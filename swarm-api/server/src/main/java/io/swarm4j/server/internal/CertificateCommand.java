package io.swarm4j.server.internal;

import static io.swarm4j.server.internal.NodeSocket.parameter;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.engine.ClientCertificates.Issued;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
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
    description =
        "Manages the certificates with which clients connect to the Docker Engine API of any"
            + " manager (see `swarm4j node --api`).")
public final class CertificateCommand {

  /**
   * The options that select a scope. The default scope must be requested explicitly, so that an
   * omitted option or an unset shell variable never selects it.
   */
  static final class ScopeSelection {
    @Option(
        names = "--scope",
        paramLabel = "SCOPE",
        description = "The tenant scope that the certificates belong to.")
    private @Nullable String scope;

    @Option(
        names = "--default-scope",
        description =
            "Selects the default scope instead of a tenant scope. An administrator of the default"
                + " scope operates the whole swarm.")
    private boolean isDefault;

    String query() {
      if (!isDefault && (scope == null || scope.isEmpty())) {
        throw new SwarmException(
            "--scope is empty; specify the name of a scope, or use --default-scope");
      }
      return parameter("scope", scope == null ? "" : scope);
    }
  }

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Command(
      name = "issue",
      description =
          "Issues a client certificate, and writes it with its private key to a directory that can"
              + " be used as DOCKER_CERT_PATH.")
  void issue(
      @Mixin NodeSocket node,
      @ArgGroup(multiplicity = "1") ScopeSelection where,
      @Parameters(
              paramLabel = "NAME",
              description =
                  "The name of the client, which appears in the history and the audit trail.")
          String name,
      @Option(
              names = "--role",
              required = true,
              paramLabel = "ROLE",
              description =
                  "The client's role: read (list, inspect and read logs), deploy (also create,"
                      + " change and remove objects) or administer (also exec, attach and remove"
                      + " volumes).")
          String role,
      @Option(
              names = "--days",
              defaultValue = "90",
              paramLabel = "DAYS",
              description =
                  "The number of days for which the certificate is valid (default:"
                      + " ${DEFAULT-VALUE}).")
          int days,
      @Option(
              names = "--out",
              required = true,
              paramLabel = "DIR",
              description = "The directory to which ca.pem, cert.pem and key.pem are written.")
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
  void list(@Mixin NodeSocket node, @ArgGroup(multiplicity = "1") ScopeSelection where) {
    print(node.ask("GET", "certificates?" + where.query()));
  }

  @Command(
      name = "revoke",
      description =
          "Revokes client certificates, and closes the streams that were opened with them.")
  void revoke(
      @Mixin NodeSocket node,
      @ArgGroup(multiplicity = "1") ScopeSelection where,
      @Parameters(
              paramLabel = "NAME",
              description =
                  "The name of a client, to revoke all its certificates, or the fingerprint of a"
                      + " single certificate.")
          String name) {
    print(revoked(node, where, name));
  }

  private static String revoked(NodeSocket node, ScopeSelection where, String name) {
    return node.ask("POST", "certificates/revoke?" + where.query() + "&" + parameter("name", name));
  }

  private void print(String text) {
    spec.commandLine().getOut().println(text);
  }
}
