package io.swarm4j.model.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedactorTest {

  static Stream<Arguments> quotations() {
    return Stream.of(
        Arguments.of("swordfish", "bad value \"swordfish\".", "bad value \"*\"."),
        Arguments.of("swordfish\n", "SWORDFISH: refused", "*: refused"),
        Arguments.of("db://ann:hunter2@db", "password hunter2 is wrong", "password * is wrong"),
        Arguments.of("a-very-long-password", "got 'a-very-lo...'", "got '*...'"),
        Arguments.of("two small words", "bad: two small words!", "bad: *"),
        Arguments.of("p\0i\0n\0k\0", "value \"p\0i\0n\0k\0\"", "value \"*\""),
        Arguments.of(
            "p\0i\0n\0k\0", "nul byte in \"p\\x00i\\x00n\\x00k\\x00\"", "nul byte in \"*\""),
        Arguments.of("p\0i\0n\0k\0", "in p\\u0000i\\u0000n\\u0000k\\u0000 now", "in * now"),
        Arguments.of("$%&!?", "bad value $%&!? here", "bad value * here"),
        Arguments.of("пароль123", "bad пароль123", "bad *"),
        Arguments.of("grün-süß-42", "bad gr?n-s??-42 here", "bad * here"),
        Arguments.of("grün-süß-42", "bad gr\\u00fcn-s\\u00fc\\u00df-42 here", "bad * here"),
        Arguments.of("1234", "pin 1234, port 51234", "pin *, port 51234"),
        Arguments.of("1", "exit status 1", "exit status 1"),
        Arguments.of(
            "echo no such file or directory",
            "x: no such file or directory",
            "x: no such file or directory"));
  }

  @ParameterizedTest
  @MethodSource("quotations")
  void aValueIsFoundHoweverItIsQuoted(String value, String text, String expected) {
    Redactor redactor = new Redactor().hide("secret pw", value);

    String redacted = redactor.redact(text);

    assertThat(redacted).isEqualTo(expected.replace("*", "(hidden: secret pw)"));
    assertThat(redactor.redact(redacted)).isEqualTo(redacted);
  }

  private static ServiceSpec spec(ContainerSpec container) {
    ServiceSpec spec = ServiceSpec.of("web", container.image());
    return spec.withTask(spec.task().withContainer(container));
  }

  @Test
  void theErrorOfATaskNamesItsProgramAndPathsButAnExplanationDoesNot() {
    ServiceSpec spec =
        spec(
            ContainerSpec.of("postgres")
                .withCommand(List.of("/bin/migrate", "--password=swordfish"))
                .withEnv(Map.of("HOST", "postgres"))
                .withMounts(List.of(Mount.bind("/srv/tables", "/data"))));
    String error = "postgres: /bin/migrate --password=swordfish needs /srv/tables at /data";

    assertThat(Redactor.ofTaskErrors(spec).redact(error))
        .isEqualTo(
            "postgres: /bin/migrate (hidden: task.container.command) needs /srv/tables at /data");
    assertThat(Redactor.of(spec).redact(error))
        .isEqualTo(
            "postgres: (hidden: task.container.command) (hidden: task.container.command) needs"
                + " (hidden: task.container.mounts.source) at /data");
  }

  static Stream<Arguments> variables() {
    return Stream.of(
        Arguments.of("DB", "payments", "table payments_2024 is missing", false, false),
        Arguments.of("URL", "jdbc:h2:tcp://db/payments", "no schema payments", false, false),
        Arguments.of("MODE", "swordfish", "bad mode swordfish", true, false),
        Arguments.of("URL", "db://ann:swordfish@db", "swordfish is wrong", true, false),
        Arguments.of("URL", "db://ann:Kq93TzLw@db", "Kq93TzLw is wrong", true, true),
        Arguments.of("OPTS", "-v --password swordfish", "swordfish is wrong", true, false),
        Arguments.of("DSN", "https://host/Kq93TzLw5b", "got Kq93Tz...", true, false),
        Arguments.of("DB_PASSWORD", "postgres", "no role postgres_1", true, false),
        Arguments.of("DB_PASSWORD", "Kq93TzLw5b", "got Kq93Tz...", true, true));
  }

  @ParameterizedTest
  @MethodSource("variables")
  void ordinaryWordsOfAValueStayReadable(
      String name, String value, String text, boolean hidden, boolean hiddenInTests) {
    ServiceSpec spec = spec(ContainerSpec.of("app").withEnv(Map.of(name, value)));
    ServiceSpec inTest = spec.withLabels(Map.of(Disclosure.TEST_LABEL, ""));

    assertThat(Redactor.of(spec).redact(text).contains("(hidden")).isEqualTo(hidden);
    assertThat(Redactor.of(inTest).redact(text).contains("(hidden")).isEqualTo(hiddenInTests);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgres://ann:swordfish@db/payments",
        "jdbc:postgresql://db/payments?user=ann&password=swordfish",
        "redis://:swordfish@db",
        "ann:swordfish@tcp(db)/payments",
        "sqlplus ann/swordfish@payments",
        "migrate payments --password swordfish",
        "migrate payments -password swordfish",
        "migrate payments --password 'my swordfish'",
        "user=ann password=swordfish dbname=payments",
        "{\"password\": \"swordfish\", \"db\": \"payments\"}",
        "mysql -pswordfish payments",
        "redis-cli -a swordfish get payments",
        "mkdir -p /payments && sshpass -p swordfish true",
        "curl -u ann:swordfish db/payments",
        "CREATE USER payments PASSWORD 'swordfish'",
        "CREATE USER payments IDENTIFIED BY 'swordfish'"
      })
  void aPasswordThatIsAWordIsHiddenByItsPlace(String value) {
    ContainerSpec app = ContainerSpec.of("app");
    for (ContainerSpec container :
        List.of(app.withEnv(Map.of("DB", value)), app.withCommand(List.of("sh", "-c", value)))) {
      assertThat(
              Redactor.ofTaskErrors(spec(container))
                  .redact("swordfish is wrong, and table payments_2024 is missing"))
          .matches("\\(hidden: .*\\) is wrong, and table payments_2024 is missing");
    }
  }

  @Test
  void theMessagesOfAnImagesScriptStayReadable() {
    String message = "no password: set DB_PASSWORD, or AUTH_METHOD=trust";
    String script = "TOKEN=Kq93TzLw\nlogin --pwfile=$HOME/password || echo '" + message + "'\n";

    Redactor redactor = new Redactor().hideArguments("args", List.of("-c", script));

    assertThat(redactor.redact(message)).isEqualTo(message);
    assertThat(redactor.redact("bad Kq93TzLw")).isEqualTo("bad (hidden: args)");
  }

  @Test
  void theNameOfAStackStaysVisibleUnlessItIsAlsoASensitiveValue() {
    ServiceSpec spec =
        ServiceSpec.of("shop_db", "db").withLabels(Map.of("com.docker.stack.namespace", "shop"));
    String error = "the database shop does not exist";

    assertThat(Redactor.ofTaskErrors(spec).redact(error)).isEqualTo(error);
    assertThat(Redactor.ofTaskErrors(spec.withEnv("PASSWORD", "shop")).redact(error))
        .doesNotContain("shop");
  }

  @Test
  void aCommandLineInPlaceOfAProgramIsHidden() {
    ServiceSpec spec = spec(ContainerSpec.of("db").withArgs(List.of("mysql -pswordfish")));

    assertThat(Redactor.ofTaskErrors(spec).redact("no such command: mysql -pswordfish"))
        .isEqualTo("no such command: (hidden: task.container.args)");
  }

  @Test
  void noExceptionAndNoFaultHasATokenOrKey() {
    String secret = "2b8k1x0q7w5e3r9t6y4u8i2op";
    for (String credential :
        List.of(
            "SWMTKN-1-" + "a".repeat(50) + "-" + secret,
            "WMTKN-1-" + "a".repeat(50) + "-" + secret,
            "SWMKEY-1-ab+/" + secret,
            "-----BEGIN EC PRIVATE KEY-----\nMHcC\n" + secret + "\n-----END EC PRIVATE KEY-----")) {
      assertThat(new SwarmException("'" + credential + "' is no address").getMessage())
          .doesNotContain(secret)
          .contains("(hidden)")
          .endsWith("' is no address");
      assertThat(
              Check.of("Node").that(false, "address", credential, "a host").faults().get(0).value())
          .doesNotContain(secret);
    }
  }

  @Test
  void theAddressOfARegistryStaysVisibleAndItsPasswordDoesNot() {
    String login =
        "{\"username\":\"ann\",\"password\":\"correct-horse\",\"serveraddress\":\"registry.test:5001\"}";
    Redactor redactor =
        Redactor.ofTaskErrors(
            ServiceSpec.of("web", "registry.test:5001/app:1").withRegistryLogin(Payload.of(login)));
    String error = "the registry registry.test:5001 does not answer https://registry.test:5001/v2/";

    assertThat(redactor.redact(error + " for correct-horse"))
        .isEqualTo(error + " for (hidden: registryLogin)");
  }
}
