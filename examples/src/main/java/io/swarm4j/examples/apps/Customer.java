package io.swarm4j.examples.apps;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmTask;
import java.util.Locale;

/** The back tier of the sample application. {@code GET /customer/1} returns customer 1 as JSON. */
final class Customer implements JvmImage {
  private static final String[] NAMES = {"Ada", "Barbara", "Charles", "Dorothy", "Edsger", "Fran"};

  @Override
  public void run(JvmTask task) throws Exception {
    new Site(task, "customer API")
        .page("/customer/", request -> customer(task, request.after("/customer/")))
        .serve();
  }

  private static Reply customer(JvmTask task, String id) {
    if (!id.matches("[0-9]{1,9}")) {
      return Reply.text(
          400, "the customer id must be a number of at most 9 digits, but is '" + id + "'");
    }
    return Reply.json(
        String.format(
            Locale.ROOT,
            """
            {"id":%s,"name":"%s","servedBy":"%s"}\
            """,
            id,
            NAMES[Integer.parseInt(id) % NAMES.length],
            task.name()));
  }
}
