package shop;

import io.swarm4j.Swarm;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A Spring Boot web application with an embedded swarm. */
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

  @Bean
  ApplicationRunner services(Swarm swarm, @Value("${shop.port:7000}") int port) {
    return arguments ->
        swarm.services().apply(ServiceSpec.of("web", "greeter").withPort(port, 7000));
  }

  @GetMapping("/services")
  List<Service> list() {
    return swarm.view().services();
  }
}
