package shop;

import io.swarm4j.Swarm;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/**
 * A Spring Boot application that runs either alone or, with the profile "cluster", as one of three
 * cluster members.
 */
@SpringBootApplication
@RestController
public class Shop {
  private final Swarm swarm;

  Shop(Swarm swarm) {
    this.swarm = swarm;
  }

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @GetMapping("/quote/{item}")
  CompletionStage<String> quote(@PathVariable String item) {
    return swarm.jobs().callAsync("quote", Map.of("item", item), Duration.ofSeconds(20));
  }
}
