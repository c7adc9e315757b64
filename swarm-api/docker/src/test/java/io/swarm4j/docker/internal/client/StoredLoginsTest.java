package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.testing.Feature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reading the registry credentials that the docker CLI has stored. */
class StoredLoginsTest {
  @TempDir Path dir;
  private String variable = "";

  private Optional<String> find(String image) {
    return new StoredLogins(dir, dir + "/keep-", variable)
        .find(image)
        .map(login ->
            login.getIdentitytoken() == null
                ? login.getUsername() + " " + login.getPassword()
                : "token " + login.getIdentitytoken());
  }

  private void configure(String json) throws IOException {
    Files.writeString(dir.resolve("config.json"), json);
  }

  private static String auth(String pair) {
    return Base64.getEncoder()
        .encodeToString(pair.getBytes(java.nio.charset.StandardCharsets.UTF_8));
  }

  /** Writes a fake credential helper that knows the login of one registry. */
  private void helper(String name, String registry, String answer) throws IOException {
    Path script = dir.resolve("keep-" + name);
    Files.writeString(
        script,
        """
        #!/bin/sh
        read -r registry
        [ "$1 $registry" = "get %s" ] || { echo "credentials not found"; exit 1; }
        echo '%s'
        """
            .formatted(registry, answer));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  @ParameterizedTest
  @CsvSource({
    "app, hub",
    "team/app:2, hub",
    "docker.io/team/app, hub",
    "10.0.0.9:5000/my__app--x:1, own",
    "old.example/a/b/c, old",
    "localhost/app,",
    "other.example/app,"
  })
  @Feature("U03")
  void loginIsSelectedByTheImagesRegistry(String image, String user) throws IOException {
    configure(
        """
        {"auths":{"https://index.docker.io/v1/":{"auth":"%s"},"10.0.0.9:5000":{"auth":"%s"},
         "https://old.example/v2/":{"auth":"%s"},"localhost":{}}}
        """
            .formatted(auth("hub:a"), auth("own:a"), auth("old:a")));
    assertThat(find(image)).isEqualTo(Optional.ofNullable(user).map(name -> name + " a"));
  }

  @Test
  @Feature("U03")
  void aChangedConfigurationCountsFromTheNextPullOn() throws IOException {
    assertThat(find("r.example/app")).isEmpty();
    configure("{\"auths\":{\"r.example\":{\"auth\":\"" + auth("me:first:part") + "\"}}}");
    assertThat(find("r.example/app")).contains("me first:part");
    configure("{\"auths\":{\"r.example\":{\"identitytoken\":\"t\"}}}");
    assertThat(find("r.example/app")).contains("token t");
    configure("no JSON");
    assertThat(find("r.example/app")).isEmpty();
  }

  @Test
  @Feature("U03")
  void helpersAreAsked() throws IOException {
    helper("all", "r.example", "{\"Username\":\"me\",\"Secret\":\"s\"}");
    helper("one", "t.example", "{\"Username\":\"<token>\",\"Secret\":\"t\"}");
    configure(
        """
        {"credsStore":"all","credHelpers":{"t.example":"one","gone.example":"none"},
         "auths":{"r.example":{},"w.example":{"auth":"%s"}}}
        """
            .formatted(auth("written:a")));
    assertThat(find("r.example/app")).contains("me s");
    assertThat(find("t.example/app")).contains("token t");
    assertThat(find("w.example/app")).contains("written a");
    assertThat(find("gone.example/app")).isEmpty();

    configure("{\"credsStore\":\"all\",\"credHelpers\":{\"r.example\":\"\"}}");
    assertThat(find("r.example/app")).as("an empty helper bypasses the store").isEmpty();
  }

  @Test
  void theLoginNamesItsRegistry() throws IOException {
    configure("{\"auths\":{\"r.example\":{\"auth\":\"" + auth("a:b") + "\"}}}");
    assertThat(new StoredLogins(dir).find("r.example/app"))
        .map(AuthConfig::getRegistryAddress)
        .contains("r.example");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " \n",
        "null",
        "{\"auths\": null, \"credsStore\": null, \"credHelpers\": null}",
        "{\"auths\": {\"r.example\": {\"auth\": \"\"}}}",
        "{\"auths\": {\"r.example\": {\"auth\": null, \"identitytoken\": null}}}",
        "{\"currentContext\": \"removed\", \"plugins\": {\"a\": {\"b\": \"c\"}}} trailing"
      })
  void aConfigurationWithoutALoginIsAcceptedInSilence(String json) throws IOException {
    configure(json);

    assertThat(new StoredLogins(dir).problem()).isEmpty();
    assertThat(find("r.example/app")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"Auths\": {\"r.example\": {\"Auth\": \"YTpi\"}}}",
        "{\"auths\": {\"r.example\": {\"username\": \"a\", \"password\": \"b\"}}}",
        "{\"auths\": {\"https://r.example\": {}, \"r.example\": {\"auth\": \"YTpi\"}}}"
      })
  void everyFormOfALoginThatTheCliReadsIsFound(String json) throws IOException {
    configure(json);

    assertThat(find("r.example/app")).contains("a b");
  }

  @Test
  void anUnreadableConfigurationIsAWarningThatQuotesNoLogin() throws IOException {
    configure("{\"auths\": hunter2");
    assertThat(new StoredLogins(dir).problem().orElseThrow())
        .contains(dir.resolve("config.json").toString(), "not valid JSON")
        .doesNotContain("hunter2");

    configure("{\"auths\": {\"r.example\": {\"auth\": \"x\"}}}");
    assertThat(find("r.example/app")).isEmpty();

    Files.delete(dir.resolve("config.json"));
    Files.createDirectory(dir.resolve("config.json"));
    assertThat(new StoredLogins(dir).problem()).isPresent();
    assertThat(find("r.example/app")).isEmpty();
  }

  @Test
  void aLoginInTheVariableTakesPrecedenceForItsRegistry() throws IOException {
    configure("{\"auths\": {\"a.example\": {\"auth\": \"" + auth("file:x") + "\"}}}");
    for (String other : List.of("{\"auths\": {}}", "{broken")) {
      variable = other;
      assertThat(find("a.example/app")).hasValue("file x");
    }

    variable = "{\"auths\": {\"a.example\": {\"auth\": \"" + auth("ci:y") + "\"}}}";

    assertThat(find("a.example/app")).hasValue("ci y");
  }
}
