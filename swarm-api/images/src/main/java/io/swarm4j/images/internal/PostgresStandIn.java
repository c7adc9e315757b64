package io.swarm4j.images.internal;

import io.swarm4j.Program;
import io.swarm4j.StandIn;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs a locally installed PostgreSQL in place of the container image {@code postgres}. */
public final class PostgresStandIn implements StandIn {
  private static final int PORT = 5432;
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
        ? Optional.of(program(tag, folders(Installation.major(tag))))
        : Optional.empty();
  }

  /**
   * Returns the folders to search for PostgreSQL, in order of preference: the folders of the
   * requested major version, those in {@code PATH}, and then those of all versions, newest first.
   */
  private static List<Path> folders(String major) {
    List<Path> folders = new ArrayList<>(major.isEmpty() ? List.of() : homes(major));
    folders.addAll(Installation.searchPath());
    for (int other = NEWEST; other >= OLDEST; other--) {
      folders.addAll(homes("" + other));
    }
    return folders;
  }

  private static List<Path> homes(String major) {
    return HOMES.stream().map(home -> Path.of(home.replace("#", major))).toList();
  }

  static Program program(String tag, List<Path> folders) {
    Path postgres =
        Installation.find("postgres", folders)
            .map(PostgresStandIn::real)
            .orElseThrow(
                () ->
                    new UnavailableException(
                        "PostgreSQL is not installed: run `apt install postgresql` or `brew install"
                            + " postgresql`, or put the folder of its program postgres on the PATH"));
    String sentence =
        Installation.announce("PostgreSQL", Installation.versionOf(postgres), "postgres", tag);
    Program server =
        Installation.script("postgres.sh", postgres, sentence)
            .withPorts(PORT)
            // The image also stops with SIGINT, because SIGTERM waits for all clients to
            // disconnect.
            .withStopSignal("SIGINT");
    Program image =
        server.withCommand("postgres", server).withCommand("docker-entrypoint.sh", server);
    for (String name : CLIENTS) {
      Path client = postgres.resolveSibling(name);
      if (Files.isExecutable(client)) {
        image = image.withCommand(name, Installation.script("postgres-client.sh", client, ""));
      }
    }
    return image;
  }

  /**
   * Resolves symbolic links, because PostgreSQL's client programs are in the folder of the real
   * executable.
   */
  private static Path real(Path link) {
    try {
      return link.toRealPath();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
