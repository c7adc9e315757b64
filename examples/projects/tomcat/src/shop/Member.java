package shop;

import io.swarm4j.Workers;
import io.swarm4j.node.SwarmNode;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.annotation.WebListener;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Makes a web application a member of a cluster for as long as it is deployed. */
@WebListener
public class Member implements ServletContextListener {
  private SwarmNode node;

  @Override
  public void contextInitialized(ServletContextEvent event) {
    ServletContext context = event.getServletContext();
    Workers workers =
        Workers.builder()
            .singleton(
                "billing",
                lease -> {
                  context.setAttribute("token", lease.token());
                  lease.awaitEnd();
                })
            .build();
    node =
        SwarmNode.builder(Path.of(context.getInitParameter("data")))
            .members(List.of(context.getInitParameter("members").split(",")))
            .listen(context.getInitParameter("listen"))
            .secret(context.getInitParameter("secret"))
            .failover(Duration.ofSeconds(12))
            .declare(workers)
            .start();
  }

  @Override
  public void contextDestroyed(ServletContextEvent event) {
    if (node != null) {
      node.close();
    }
  }
}
