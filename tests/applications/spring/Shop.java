package shop;

import de.codecentric.boot.admin.server.config.EnableAdminServer;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Calls the service web. It also hosts Spring Boot Admin, to save a JVM. */
@EnableAdminServer
@RestController
@SpringBootApplication
public class Shop {
  @Autowired Environment environment;
  @Autowired LoadBalancerClientFactory balancers;
  @Autowired RestTemplate client;

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }

  @Bean
  @LoadBalanced
  static RestTemplate client() {
    return new RestTemplate();
  }

  @GetMapping("/shop/call")
  String call() {
    return client.getForObject("http://web/", String.class);
  }

  /** Reads the load balancer's cache, as a call does. */
  @GetMapping("/shop/upstreams")
  List<String> upstreams() {
    return balancers.getInstance("web", ServiceInstanceListSupplier.class)
        .get().blockFirst().stream().map(ServiceInstance::getHost).toList();
  }

  @GetMapping("/shop/version")
  String version() {
    return environment.getProperty("version", "");
  }
}
