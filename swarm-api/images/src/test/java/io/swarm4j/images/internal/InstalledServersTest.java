package io.swarm4j.images.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.ExecResult;
import io.swarm4j.Logs;
import io.swarm4j.StandIn;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.ComposeOptions.Meaning;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs compose files that were written for the official images, using the servers that are
 * installed on this machine.
 */
@Tag("integration")
@Tag("engines")
class InstalledServersTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path parent;
  private Path folder;
  private Swarm swarm;

  @BeforeAll
  static void needsTheServers() {
    Surroundings.require(has(new PostgresStandIn(), "postgres"), "PostgreSQL");
    Surroundings.require(has(new RedisStandIn(), "redis"), "Redis or Valkey");
    Surroundings.require(has(new MysqlStandIn(), "mysql"), "MySQL or MariaDB");
    Surroundings.require(has(new RabbitStandIn(), "rabbitmq"), "RabbitMQ");
  }

  static boolean has(StandIn standIn, String repository) {
    try {
      return standIn.programFor(repository, "latest").isPresent();
    } catch (UnavailableException missing) {
      return false;
    }
  }

  @BeforeEach
  void useAFolderWithASpace() {
    folder = parent.resolve("My Shop");
  }

  @AfterEach
  void close() {
    if (swarm != null) {
      swarm.close();
    }
  }

  @Test
  void postgresRunsItsScriptsOnceAndKeepsItsDataThroughAKill() throws IOException {
    write("init/1.sql", "CREATE TABLE goods (name text); INSERT INTO goods VALUES ('tea');");
    write("init/2.sh", "psql -U \"$POSTGRES_USER\" shop -c \"INSERT INTO goods VALUES ('salt')\"");
    write("password", "it's secret\n");
    up(
        """
        services:
          db:
            image: postgres:16-alpine
            command: postgres -c max_connections=23
            restart: always
            environment:
              POSTGRES_USER: clerk
              POSTGRES_DB: shop
              POSTGRES_PASSWORD_FILE: /run/secrets/password
              PGDATA: /var/lib/postgresql/data/pgdata
            secrets: [password]
            volumes: [./init:/docker-entrypoint-initdb.d:ro, data:/var/lib/postgresql/data]
            healthcheck: {test: pg_isready -U $$POSTGRES_USER -d $$POSTGRES_DB}
        secrets: {password: {file: password}}
        volumes: {data: {}}
        """);
    assertThat(sql("INSERT INTO goods VALUES (current_setting('max_connections'))").errors())
        .isEmpty();
    try (Logs logs = swarm.services().logs("shop_db", LogQuery.ALL)) {
      assertThat(logs.stream().map(LogEntry::text).findFirst().orElseThrow())
          .matches("PostgreSQL [\\d.]+ stands in for postgres:16-alpine\\s*");
    }

    Task first = running("db");
    swarm.tasks().kill("" + first.id()).toCompletableFuture().join();
    assertThat(swarm.await(view -> view.task(first.id()).state() != TaskState.RUNNING, LIMIT))
        .isTrue();
    swarm.stacks().awaitConverged("shop", LIMIT);

    assertThat(sql("SELECT name FROM goods").output()).isEqualTo("tea\nsalt\n23\n");
    for (String place :
        List.of(
            "-hlocalhost",
            "--host=127.0.0.1",
            "postgresql://localhost:5432/shop",
            "host=localhost dbname=shop")) {
      assertThat(
              exec(
                      "db",
                      "env",
                      "PGDATABASE=shop",
                      "PGPASSWORD=it's secret",
                      "psql",
                      "-wAtU",
                      "clerk",
                      "-c",
                      "SELECT 7",
                      place)
                  .output())
          .as(place)
          .isEqualTo("7\n");
    }
    String remote = "psql -w -h $(printenv SWARM_TASK_ADDRESS) -U clerk shop -c ''";
    assertThat(exec("db", "sh", "-c", "PGPASSWORD=wrong " + remote).errors())
        .contains("password authentication failed");
    assertThat(exec("db", "sh", "-c", "PGPASSWORD=\"it's secret\" " + remote).exitCode()).isZero();
  }

  @Test
  void anInitScriptWithAnErrorIsNamedWithThatError() throws IOException {
    write("1.sql", "CREATE TABEL goods ();");

    assertThatThrownBy(() ->
            up(
                """
                services:
                  db:
                    image: postgres
                    environment: {POSTGRES_PASSWORD: example}
                    volumes: [./1.sql:/docker-entrypoint-initdb.d/schema.sql]
                """))
        .hasMessageContainingAll("syntax error", "has failed: correct it");
  }

  @Test
  void aDumpMayNameTheLocaleOfTheImageAndTheStackWaitsForItsSeed() throws IOException {
    write(
        "1.sql",
        "CREATE DATABASE shop TEMPLATE template0 LC_COLLATE 'en_US.utf8' LC_CTYPE 'en_US.UTF-8';");
    up(
        """
        services:
          postgres:
            image: postgres:15
            environment: {POSTGRES_PASSWORD: example}
            volumes: [./1.sql:/docker-entrypoint-initdb.d/1.sql]
            healthcheck: {test: pg_isready -U postgres, interval: 1s, retries: 100}
          seed:
            image: postgres:15
            environment: {PGPASSWORD: example}
            depends_on: {postgres: {condition: service_healthy}}
            command: psql -h postgres -U postgres shop -c "SELECT pg_sleep(1); CREATE TABLE goods AS SELECT 7"
        """);

    assertThat(shell("postgres", "psql -AtU postgres shop -c 'TABLE goods'")).isEqualTo("7\n");
    try (Logs logs = swarm.services().logs("shop_postgres", LogQuery.ALL)) {
      assertThat(logs.stream().map(LogEntry::text))
          .anyMatch(line -> line.contains("stands in for postgres:15"));
    }
  }

  @Test
  void aFailureBeginsWithTheDifferenceFromTheImage() {
    assertThatThrownBy(() -> up("services: {db: {image: 'postgres:9'}}"))
        .hasMessageFindingMatch(
            "PostgreSQL [\\d.]+ stands in for postgres:9, which names another major version. If that"
                + " is the cause, run the image as a container.*set POSTGRES_PASSWORD");
  }

  @Test
  void errorForPostgresWithoutAPasswordNamesTheVariable() {
    assertThatThrownBy(() -> up("services: {db: {image: postgres}}"))
        .hasMessageContaining("set POSTGRES_PASSWORD");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "image: redis:7, command: redis-server --maxmemory 7000000",
        "image: redis, command: [--maxmemory, '7000000']",
        "image: valkey/valkey:8, command: valkey-server /etc/cache.conf"
      })
  void redisTakesItsOptionsAndServesOnTheAddressOfEachTask(String keys) throws IOException {
    write("cache.conf", "bind 0.0.0.0\nmaxmemory 7000000\n");
    up(
        """
        services:
          cache: &cache {%s, volumes: [./cache.conf:/etc/cache.conf], healthcheck: {test: [CMD, redis-cli, ping]}}
          other: *cache
        """
            .formatted(keys));

    exec("other", "redis-cli", "set", "tea", "1");

    assertThat(exec("cache", "redis-cli", "config", "get", "maxmemory").output())
        .contains("7000000");
    assertThat(exec("cache", "redis-cli", "dbsize").output()).isEqualTo("0\n");
    assertThat(exec("cache", "redis-cli", "-h", "other", "dbsize").output()).isEqualTo("1\n");
    assertThat(exec("other", "redis-cli", "-h", "localhost", "dbsize").output()).isEqualTo("1\n");
    assertThat(exec("other", "redis-cli", "-u", "redis://127.0.0.1:6379", "dbsize").output())
        .isEqualTo("1\n");
    assertThat(exec("other", "redis-cli", "-h", "unknown", "dbsize").errors())
        .contains("is no service");
    assertThat(exec("other", "redis-cli", "echo", "cache:6379 /etc/cache.conf ${HOME}").output())
        .isEqualTo("cache:6379 /etc/cache.conf ${HOME}\n");
  }

  @Test
  void scriptsFindTheirNeighboursAndAServerOnAnotherPort() throws IOException {
    write("init/1.sql", "\\i /docker-entrypoint-initdb.d/parts/table.sql\n");
    write("init/parts/table.sql", "CREATE TABLE goods (name text);");
    write("db/tea.sql", "INSERT INTO goods VALUES ('tea');");
    write("db/salt.sql", "INSERT INTO goods VALUES ('salt');");
    write(
        "db/migrate.sh",
        """
        #!/bin/sh -e
        port=5433
        until psql -h postgres -p ${port} -U clerk shop -f /db/tea.sql; do sleep 0.1; done
        psql "postgres://clerk:${PGPASSWORD}@postgres:5433/shop" -f "$(dirname "$0")/salt.sql"
        """);
    assertThat(folder.resolve("db/migrate.sh").toFile().setExecutable(true)).isTrue();

    up(
        """
        services:
          postgres:
            image: postgres:16
            environment: {POSTGRES_USER: clerk, POSTGRES_DB: shop, POSTGRES_PASSWORD: example, PGPORT: 5433}
            volumes: [./init:/docker-entrypoint-initdb.d]
          migration:
            image: postgres:16
            command: /db/migrate.sh
            environment: {PGPASSWORD: example}
            volumes: [./db:/db]
          app:
            image: postgres:16
            entrypoint: sleep 1000
            depends_on: {migration: {condition: service_completed_successfully}}
        """);

    assertThat(exec("postgres", "psql", "-AtU", "clerk", "shop", "-c", "TABLE goods").output())
        .isEqualTo("tea\nsalt\n");
    try (Logs logs = swarm.services().logs("shop_postgres", LogQuery.ALL)) {
      assertThat(logs.stream().map(LogEntry::text))
          .anyMatch(line -> line.contains("stands in for postgres:16"));
    }
  }

  @Test
  void replicasOfRedisFindTheirPrimaryByName() throws IOException {
    write("replica.conf", "replicaof primary 6379\ndir /data\n");
    up(
        """
        x-replica: &replica
          image: redis:7
          healthcheck: {test: "redis-cli -h localhost info | grep master_link_status:up"}
        services:
          primary:
            image: redis:7
            command: sh -c 'redis-server --repl-diskless-sync-delay 0'
          option: {<<: *replica, command: redis-server --replicaof primary 6379, environment: {PORT: 3000}}
          shell: {<<: *replica, command: sh -c 'redis-server --slaveof primary 6379'}
          file: {<<: *replica, command: /etc/redis.conf, volumes: [./replica.conf:/etc/redis.conf, /data]}
        """);

    assertThat(exec("primary", "redis-cli", "info").output()).contains("connected_slaves:3");
    assertThat(exec("file", "redis-cli", "-h", "option", "-p", "6379", "ping").output())
        .isEqualTo("PONG\n");
  }

  @Test
  void postgresInitializesAndSortsAsItsImageAndKeepsItsRowsWithoutAVolume() throws IOException {
    write("init/create.sql", "CREATE TABLE goods (name text);");
    write(
        "init/Insert.sql",
        "COPY goods FROM '/seed/goods.txt';\nINSERT INTO goods VALUES ('/seed');");
    write("seed/goods.txt", "cherry\nBanana\n");
    write(
        "init/restart.sh",
        """
        echo 'max_connections = 23' >> /var/lib/postgresql/data/postgresql.conf
        pg_ctl -w restart
        docker_process_sql -c "INSERT INTO goods VALUES ('apple')"
        """);
    up(
        """
        services:
          db:
            image: postgres:16
            restart: always
            environment:
              POSTGRES_USER: clerk
              POSTGRES_DB: shop
              POSTGRES_PASSWORD: example
              POSTGRES_INITDB_ARGS: --auth-local=scram-sha-256
              POSTGRES_INITDB_WALDIR: /wal
              APP_PORT: 16868
            volumes: [./init:/docker-entrypoint-initdb.d, ./seed:/seed]
          app: {image: redis, ports: ["16868:6379"]}
        """);
    swarm.faults().between("app", "db").partition().close();
    kill("db");

    assertThat(
            shell(
                "db",
                "PGPASSWORD=example psql -At -U clerk shop -c 'SHOW max_connections' -c 'SHOW timezone'"
                    + " -c \"SELECT name FROM goods WHERE name NOT LIKE '%seed' ORDER BY 1\""
                    + " -c \"SELECT length(name) FROM goods WHERE name LIKE '%seed'\";"
                    + " test -L $PGDATA/pg_wal"))
        .isEqualTo("23\nEtc/UTC\napple\nBanana\ncherry\n5\n");
  }

  @Test
  void redisTakesItsFileFromInsideItsVolumeAndServesASidecar() throws IOException {
    write("redis.conf", "port 6380\nappendonly yes\nappendfsync always\n");
    up(
        """
        services:
          cache:
            image: valkey/valkey
            restart: always
            command: sh -c "valkey-server /data/redis.conf"
            environment: {VALKEY_EXTRA_FLAGS: --maxmemory 7000000}
            expose: [6380]
            volumes: [data:/data, ./redis.conf:/data/redis.conf]
          seed:
            image: redis
            network_mode: service:cache
            command: sh -c "until nc -z localhost 6380; do sleep 0.1; done; redis-cli -p 6380 set tea 7"
          app:
            image: redis
            depends_on: {seed: {condition: service_completed_successfully}}
        volumes: {data: {}}
        """);
    kill("cache");

    assertThat(shell("app", "redis-cli -h cache -p 6380 get tea")).isEqualTo("7\n");
    assertThat(
            shell(
                "cache", "redis-cli -p 6380 config get maxmemory; ls $SWARM_VOLUMES_DIR/shop_data"))
        .contains("7000000", "appendonly");
  }

  @Test
  void mysqlCreatesItsAccountsRunsItsScriptsAndKeepsItsRows() throws IOException {
    write(
        "init/1.sql",
        "CREATE TABLE goods (name text) COLLATE=utf8mb4_0900_ai_ci;\nINSERT INTO goods VALUES ('tea');");
    write(
        "init/2.sh",
        "mysql -uroot -p\"$MYSQL_ROOT_PASSWORD\" my_shop -e \"INSERT INTO goods VALUES ('salt')\"");
    write("extra.cnf", "[mysqld]\nmax_connections = 23\n");
    up(
        """
        services:
          db:
            image: mysql:8.4
            restart: always
            command: --mysql-native-password=ON --default-time-zone=Europe/Paris --init-connect 'SET NAMES utf8mb4'
              --collation-server=utf8mb4_0900_ai_ci --default-authentication-plugin=mysql_native_password
            environment:
              MYSQL_ROOT_PASSWORD: it's $$ecret\\
              MYSQL_DATABASE: my_shop
              MYSQL_USER: clerk
              MYSQL_PASSWORD: example
              MYSQL_ONETIME_PASSWORD: "yes"
            volumes: [./init:/docker-entrypoint-initdb.d, ./extra.cnf:/etc/mysql/conf.d/extra.cnf]
            healthcheck: {test: [CMD, mysqladmin, ping, -h, localhost], start_period: 2m}
          maria:
            image: mariadb
            environment: {MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: 1, MARIADB_INITDB_SKIP_TZINFO: 1, MARIADB_DATABASE: stock}
            healthcheck: {test: [CMD, healthcheck.sh, --connect, --innodb_initialized], start_period: 2m}
        """);
    kill("db");

    assertThat(
            shell(
                "maria",
                "MYSQL_PWD=example mariadb -N -h db -uclerk my_shop -e 'SELECT name, @@max_connections FROM goods'"))
        .isEqualTo("tea\t23\nsalt\t23\n");
    assertThat(shell("maria", "mariadb -N -uroot stock -e 'SELECT 1'")).isEqualTo("1\n");
    assertThat(exec("maria", "mariadb", "-h", "db", "-uroot").errors()).contains("Access denied");
    try (Logs logs = swarm.services().logs("shop_db", LogQuery.ALL)) {
      assertThat(logs.stream().map(LogEntry::text))
          .anyMatch(line -> line.contains("MYSQL_ONETIME_PASSWORD has no effect"));
    }
  }

  @Test
  void rabbitMqListensOnlyOnLoopbackAndKeepsItsQueues() throws IOException {
    write("rabbitmq.conf", "listeners.tcp.default = 5672\nchannel_max = 23\n");
    up(
        """
        services:
          queue:
            image: rabbitmq:4-management
            restart: always
            command: sh -c "rabbitmq-plugins enable --offline rabbitmq_stomp rabbitmq_mqtt && rabbitmq-server"
            environment: {RABBITMQ_DEFAULT_USER: clerk, RABBITMQ_DEFAULT_PASS: example}
            ports: ["5672", "15672"]
            volumes: [./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf]
            healthcheck: {test: rabbitmq-diagnostics -q check_running, timeout: 1m, start_period: 2m, start_interval: 3s}
        """);
    assertThat(manageQueue("PUT")).isEqualTo(201);
    shell("queue", "rabbitmqctl eval 'mnesia:sync_log().'"); // RabbitMQ buffers that log
    kill("queue");

    assertThat(manageQueue("GET")).isEqualTo(200);
    shell("queue", "rabbitmq-diagnostics -q check_port_connectivity");
    assertThat(
            shell(
                "queue",
                "rabbitmqctl eval '{application:get_env(rabbit, channel_max),"
                    + " [A || P <- erlang:ports(), {name, \"tcp_inet\"} <- [erlang:port_info(P, name)],"
                    + " {ok, {A, _}} <- [inet:sockname(P)], element(1, A) =/= 127]}.'"))
        .isEqualToIgnoringWhitespace("{{ok,23},[]}");
  }

  private int manageQueue(String method) throws IOException {
    URI uri = swarm.services().uri("shop_queue", 15672).resolve("/api/queues/%2F/orders");
    HttpURLConnection call = (HttpURLConnection) uri.toURL().openConnection();
    call.setRequestMethod(method);
    call.setRequestProperty("Content-Type", "application/json");
    call.setRequestProperty(
        "Authorization",
        "Basic " + Base64.getEncoder().encodeToString("clerk:example".getBytes(UTF_8)));
    if (method.equals("PUT")) {
      call.setDoOutput(true);
      call.getOutputStream().write("{\"durable\": true}".getBytes(UTF_8));
    }
    return call.getResponseCode();
  }

  private void kill(String service) {
    swarm.faults().kill(service).close();
    swarm.stacks().awaitConverged("shop", LIMIT);
  }

  private String shell(String service, String line) {
    ExecResult result = exec(service, "sh", "-c", line);
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return result.output();
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    Files.writeString(folder.resolve(name), text);
  }

  private void up(String text) throws IOException {
    write("compose.yml", text);
    Stack stack =
        ComposeFile.read(
            folder.resolve("compose.yml"),
            ComposeOptions.builder("shop").meaning(Meaning.COMPOSE).build());
    swarm = Swarm.builder().faults(true).standIns(stack).start();
    swarm.stacks().deploy(stack);
    swarm.stacks().awaitConverged("shop", LIMIT);
  }

  private Task running(String service) {
    return swarm.services().tasks("shop_" + service).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .findFirst()
        .orElseThrow();
  }

  private ExecResult sql(String statement) {
    return exec("db", "psql", "-At", "-U", "clerk", "shop", "-c", statement);
  }

  private ExecResult exec(String service, String... command) {
    return swarm.tasks().exec("" + running(service).id(), List.of(command), LIMIT);
  }
}
