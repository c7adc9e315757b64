package io.swarm4j.examples.apps;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmTask;
import java.nio.charset.StandardCharsets;

/**
 * A sample application that exits at startup unless it has a password or {@code ALLOW_EMPTY} is
 * set. The password comes from the variable {@code PASSWORD}, or from the secret that {@code
 * PASSWORD_FILE} names. {@code GET /login?password=…} checks a password.
 */
final class NeedSecret implements JvmImage {

  @Override
  public void run(JvmTask task) throws Exception {
    String password = password(task);
    if (password.isEmpty() && task.env("ALLOW_EMPTY").isEmpty()) {
      task.err()
          .println(
              "no password is configured; set one of the variables PASSWORD,"
                  + " PASSWORD_FILE=/run/secrets/…, ALLOW_EMPTY");
      task.exit(1);
    }
    new Site(task, "needs a secret").page("/login", request -> login(request, password)).serve();
  }

  private static String password(JvmTask task) {
    return task.env("PASSWORD_FILE")
        .map(file -> new String(task.secret(file), StandardCharsets.UTF_8).strip())
        .orElse(task.env("PASSWORD").orElse(""));
  }

  private static Reply login(AppRequest request, String password) {
    return request.query().getOrDefault("password", "").equals(password)
        ? Reply.text("welcome")
        : Reply.text(401, "wrong password");
  }
}
