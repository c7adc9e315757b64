package io.swarm4j.examples.bench;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import io.swarm4j.examples.faults.MemberCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs empty tasks with db-scheduler in this JVM, on a PostgreSQL of its own with the default
 * synchronous commits. It has as many threads as a declared job has runs, and uses the polling
 * strategy that db-scheduler recommends for throughput.
 */
final class DbSchedulerSide implements AutoCloseable {
  private static final String SCHEMA =
      """
      create table scheduled_tasks (
        task_name text not null, task_instance text not null, task_data bytea, version bigint not null,
        execution_time timestamptz not null, priority smallint, picked boolean not null, picked_by text,
        last_heartbeat timestamptz, last_success timestamptz, last_failure timestamptz,
        consecutive_failures int, primary key (task_name, task_instance));
      create index on scheduled_tasks (execution_time);
      create index on scheduled_tasks (last_heartbeat)
      """;

  private final Semaphore done = new Semaphore(0);
  private final OneTimeTask<Void> task =
      Tasks.oneTime("empty").execute((instance, context) -> done.release());
  private final HikariDataSource pool = new HikariDataSource();
  private final BenchFolder folder;
  private final ComparedProcess server;
  private @Nullable Scheduler scheduler;

  DbSchedulerSide() throws IOException {
    folder = new BenchFolder(Files.createTempDirectory("swarm4j-bench-postgres"));
    Files.setPosixFilePermissions(folder.path(), PosixFilePermissions.fromString("rwx-wx-wx"));
    String data = folder.path().resolve("data").toString();
    String port = String.valueOf(MemberCluster.freePorts(1));
    ComparedProcess.run(command("initdb", "-D", data, "-U", "bench", "-A", "trust", "--no-sync"));
    server =
        ComparedProcess.start(
            command("postgres", "-D", data, "-h", "127.0.0.1", "-p", port, "-k", ""));
    pool.setJdbcUrl("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=bench");
    pool.setMaximumPoolSize(2 * QueueMember.CLIENTS);
    pool.setInitializationFailTimeout(Duration.ofMinutes(1).toMillis());
  }

  /** Returns the command line of a program of PostgreSQL, which refuses to run as root. */
  private static String[] command(String program, String... arguments) {
    List<String> line = new ArrayList<>();
    if (System.getProperty("user.name").equals("root")) {
      line.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
    }
    line.add(ComparedProcess.run(Program.POSTGRESQL.file(), "--bindir").strip() + "/" + program);
    line.addAll(List.of(arguments));
    return line.toArray(String[]::new);
  }

  void start() throws SQLException {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(SCHEMA);
    }
    scheduler =
        Scheduler.create(pool, task)
            .threads(QueueMember.CLIENTS)
            .pollUsingLockAndFetch(1, 4)
            .pollingInterval(Duration.ofMillis(100))
            .build();
    scheduler.start();
  }

  /** Schedules tasks, and waits until they have run. */
  void work(int count) {
    Scheduler started = Objects.requireNonNull(scheduler);
    QueueMember.fromClients(
        count,
        () ->
            started.scheduleIfNotExists(
                task.instance(UUID.randomUUID().toString()), Instant.now()));
    done.acquireUninterruptibly(count);
  }

  double cpuMillis() {
    return 1000 * server.cpuSeconds()
        + ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
  }

  @Override
  public void close() {
    try (folder;
        server;
        pool) {
      if (scheduler != null) {
        scheduler.stop();
      }
    }
  }
}
