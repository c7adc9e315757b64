package shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.jvm.JvmImage;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Defines the images that the swarm's tasks run. Each image is named after its bean. */
@Configuration
class Images {

  @Bean
  JvmImage greeter() {
    return task -> {
      byte[] text = ("hello from " + task.name()).getBytes(UTF_8);
      task.serve(7000, client -> client.getOutputStream().write(text));
      task.awaitStop();
    };
  }
}
