package io.swarm4j.images.internal;

import io.swarm4j.Program;
import io.swarm4j.StandIn;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Runs a locally installed PostgreSQL in place of the container image {@code postgres}. */
public final class PostgresStandIn implements StandIn {
  private static final int PORT = 5432;
  private static final String DATA = "/var/lib/postgresql/data";
  private static final int OLDEST = 10;
  private static final int NEWEST = 30;

  /**
   * The folders in which Debian, the RPM packages and Homebrew install PostgreSQL, with {@code #}
   * in place of the major version. They are usually not in {@code PATH}.
   */
  private static final List<String> HOMES =
      List.of(
          "/usr/lib/postgresql/#/bin",
          "/usr/pgsql-#/bin",
          "/opt/homebrew/opt/postgresql@#/bin",
          "/usr/local/opt/postgresql@#/bin");

  private static final List<String> CLIENTS =
      List.of(
          "psql",
          "pg_isready",
          "pg_dump",
          "pg_dumpall",
          "pg_restore",
          "pg_basebackup",
          "pgbench",
          "createdb",
          "createuser",
          "dropdb");

  @Override
  public Optional<Program> programFor(String repository, String tag) {
    return repository.equals("postgres")
        ? Optional.of(program(tag, StandIn::find))
        : Optional.empty();
  }

  /**
   * Finds the installed {@code postgres} executable. The major version in the image tag is
   * preferred, followed by the executable on the {@code PATH}, and then by the newest installed
   * version.
   */
  private static Optional<Path> find(String tag, Installation.Finder finder) {
    Optional<Path> found = finder.find("postgres", homes(tag.replaceFirst("\\D.*", "")));
    for (int other = NEWEST; found.isEmpty() && other >= OLDEST; other--) {
      found = finder.find("postgres", homes("" + other));
    }
    return found;
  }

  private static List<Path> homes(String major) {
    return HOMES.stream().map(home -> Path.of(home.replace("#", major))).toList();
  }

  static Program program(String tag, Installation.Finder finder) {
    Path postgres =
        find(tag, finder)
            .map(Installation::real)
            .orElseThrow(() ->
                new UnavailableException(
                    "PostgreSQL is not installed: run `apt install postgresql` or `brew install"
                        + " postgresql`, or put the folder of its program postgres on the PATH"));
    String sentence = StandIn.announce("PostgreSQL", StandIn.versionOf(postgres), "postgres", tag);
    Program server =
        Installation.script("postgres.sh", postgres, sentence)
            .withDataFolder(DATA)
            .withEnv("PGDATA", DATA)
            // Alpine images use musl, which sorts text by bytes, so the C locale gives the same
            // order.
            .withEnv("LANG", tag.contains("alpine") ? "C.UTF-8" : "en_US.utf8")
            .withServerOnly(true)
            // The image also stops with SIGINT, because SIGTERM waits for all clients to
            // disconnect.
            .withStopSignal("SIGINT");
    Program image = server;
    for (String name : CLIENTS) {
      Path client = postgres.resolveSibling(name);
      if (Files.isExecutable(client)) {
        image = image.withCommand(name, Installation.script("postgres-client.sh", client, ""));
      }
    }
    return serving(image, server, PORT)
        .withAdaptation((program, env) ->
            Installation.ignoring(
                serving(program, server, Installation.port(env, "PGPORT", PORT)),
                "PostgreSQL",
                env,
                "POSTGRESQL_.*"));
  }

  private static Program serving(Program image, Program server, int port) {
    return image
        .withPorts(port)
        .withCommand("postgres", server.withPorts(port))
        .withCommand("docker-entrypoint.sh", server.withPorts(port));
  }
}
