package io.swarm4j.images.internal;

import io.swarm4j.Program;
import io.swarm4j.StandIn;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs a locally installed MySQL or MariaDB in place of the container images {@code mysql} and
 * {@code mariadb}. The product that the image names is preferred, and the other product is used if
 * that one is not installed.
 */
public final class MysqlStandIn implements StandIn {
  private static final int PORT = 3306;
  private static final String DATA = "/var/lib/mysql";
  private static final List<Path> SYSTEM_FOLDERS =
      List.of(Path.of("/usr/sbin"), Path.of("/usr/libexec"));
  private static final String IGNORED =
      "MYSQL_ONETIME_PASSWORD|MARIADB_(AUTO_UPGRADE|DISABLE_UPGRADE_BACKUP|HEALTHCHECK_GRANTS"
          + "|MYSQL_LOCALHOST_.*|MASTER_.*|REPLICATION_.*)";

  /** Maps the name of each MySQL client program to the name of its MariaDB equivalent. */
  private static final Map<String, String> CLIENTS =
      Map.of(
          "mysql", "mariadb",
          "mysqladmin", "mariadb-admin",
          "mysqldump", "mariadb-dump",
          "mysqlimport", "mariadb-import",
          "mysqlcheck", "mariadb-check",
          "mysqlshow", "mariadb-show");

  @Override
  public Optional<Program> programFor(String repository, String tag) {
    return repository.equals("mysql") || repository.equals("mariadb")
        ? Optional.of(program(repository, tag, StandIn::find))
        : Optional.empty();
  }

  static Program program(String repository, String tag, Installation.Finder finder) {
    Path binary =
        (repository.equals("mysql")
                ? Stream.of("mysqld", "mariadbd")
                : Stream.of("mariadbd", "mysqld"))
            .flatMap(name ->
                finder.find(name, List.of()).or(() -> finder.find(name, SYSTEM_FOLDERS)).stream())
            .findFirst()
            .map(Installation::real)
            .orElseThrow(() ->
                new UnavailableException(
                    "neither MySQL nor MariaDB is installed: run `apt install mariadb-server` or"
                        + " `brew install mariadb`, or put the folder of mysqld or mariadbd on"
                        + " the PATH"));
    boolean maria = binary.endsWith("mariadbd");
    // Appends "." to the folder, so that the installed client is called as /usr/bin/./mysql. This
    // image defines its own command /usr/bin/mysql, which would run instead if the plain path were
    // used.
    Path bin = binary.resolveSibling("../bin").normalize().resolve(".");
    String product = maria ? "MariaDB" : "MySQL";
    String sentence = StandIn.announce(product, StandIn.versionOf(binary), repository, tag);
    Program server =
        Installation.script(
                "mysql.sh",
                binary,
                sentence,
                "" + bin,
                product.toLowerCase(Locale.ROOT),
                repository)
            .withDataFolder(DATA)
            .withServerOnly(true);
    Program image = server;
    for (Map.Entry<String, String> names : CLIENTS.entrySet()) {
      Path file = bin.resolve(maria ? names.getValue() : names.getKey());
      Program client = Installation.script("mysql-client.sh", file, "");
      image =
          image
              .withCommand("/usr/bin/" + names.getKey(), client)
              .withCommand("/usr/bin/" + names.getValue(), client);
    }
    Path admin = bin.resolve(maria ? "mariadb-admin" : "mysqladmin");
    image =
        image.withCommand(
            "/usr/local/bin/healthcheck.sh", Installation.script("mysql-health.sh", admin, ""));
    return serving(image, server, PORT)
        .withAdaptation((program, env) ->
            Installation.ignoring(
                serving(program, server, Installation.port(env, "MYSQL_TCP_PORT", PORT)),
                product,
                env,
                IGNORED));
  }

  private static Program serving(Program image, Program server, int port) {
    Program result = image.withPorts(port);
    for (String name : List.of("mysqld", "mariadbd", "docker-entrypoint.sh")) {
      result = result.withCommand(name, server.withPorts(port));
    }
    return result;
  }
}
