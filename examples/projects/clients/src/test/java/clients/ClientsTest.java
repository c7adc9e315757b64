package clients;

import static io.swarm4j.Faults.APPLICATION;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.handler.proxy.Socks5ProxyHandler;
import io.netty.resolver.NoopAddressResolverGroup;
import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.junit.ProxyResolver;
import io.swarm4j.junit.SwarmSetup;
import io.swarm4j.junit.SwarmTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.HostAndPortMapper;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Each client reaches a service by its name through the swarm's proxy, and meets a fault there. */
@SwarmTest(kind = SwarmTest.Kind.IN_JVM, stack = "compose.yml", setup = ClientsTest.Web.class)
class ClientsTest {
  static class Web implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      swarm.image(
          "shop/web:1",
          task -> {
            task.serve(
                8080,
                client -> {
                  var request =
                      new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
                  request.lines().filter(String::isEmpty).findFirst();
                  client.getOutputStream().write("HTTP/1.0 200 OK\r\n\r\nhello".getBytes(US_ASCII));
                });
            task.awaitStop();
          });
    }
  }

  @Test
  void lettuce(Faults faults) {
    ClientResources resources =
        ClientResources.builder()
            .addressResolverGroup(NoopAddressResolverGroup.INSTANCE)
            .nettyCustomizer(
                new NettyCustomizer() {
                  @Override
                  public void afterChannelInitialized(Channel channel) {
                    channel.pipeline().addFirst(new Socks5ProxyHandler(faults.proxy()));
                  }
                })
            .build();
    RedisClient client = RedisClient.create(resources, "redis://cache?timeout=3s");
    try (client;
        var connection = client.connect()) {
      assertEquals("PONG", connection.sync().ping());

      try (var partition = faults.between(APPLICATION, "cache").partition()) {
        assertThrows(RedisCommandTimeoutException.class, connection.sync()::ping);
      }
    } finally {
      resources.shutdown();
    }
  }

  @SwarmTest(
      kind = SwarmTest.Kind.IN_JVM,
      stack = "compose.yml",
      services = "cache",
      properties = {"socksProxyHost=127.0.0.1", "socksProxyPort=${@proxy}"})
  void jedis(Faults faults) {
    HostAndPortMapper throughProxy =
        server -> {
          try {
            var names = ProxyResolver.of(faults.proxy().getPort());
            String address = names.resolve(server.getHost()).get(0).getHostAddress();
            return new HostAndPort(address, server.getPort());
          } catch (UnknownHostException blank) {
            throw new IllegalArgumentException(blank);
          }
        };
    var config = DefaultJedisClientConfig.builder().hostAndPortMapper(throughProxy).build();
    try (Jedis jedis = new Jedis(new HostAndPort("cache", 6379), config)) {
      assertEquals("PONG", jedis.ping());

      try (var partition = faults.between(APPLICATION, "cache").partition()) {
        assertThrows(JedisConnectionException.class, jedis::ping);
      }
    }
  }

  @Test
  void postgres(Faults faults) throws SQLException {
    String options =
        "&socketFactory=clients.ProxySockets&socketFactoryArg=" + faults.proxy().getPort();
    String url = "jdbc:postgresql://db/shop?connectTimeout=3" + options;
    try (Connection connection = DriverManager.getConnection(url, "shop", "example")) {
      assertTrue(connection.isValid(30));
    }

    // The first host stays silent, so the driver has to fail over to the second.
    try (var partition = faults.between(APPLICATION, "web").partition();
        Connection connection =
            DriverManager.getConnection(url.replace("//db/", "//web,db/"), "shop", "example")) {
      assertTrue(connection.isValid(30));
    }
    try (var reset = faults.between(APPLICATION, "db").reset()) {
      assertThrows(SQLException.class, () -> DriverManager.getConnection(url, "shop", "example"));
    }
  }

  @Test
  void okHttp(Faults faults) throws IOException {
    OkHttpClient client =
        new OkHttpClient.Builder().proxy(new Proxy(Proxy.Type.SOCKS, faults.proxy())).build();
    Request request = new Request.Builder().url("http://web:8080/").build();
    try (Response response = client.newCall(request).execute()) {
      assertEquals("hello", response.body().string());
    }

    try (var reset = faults.between(APPLICATION, "web").reset()) {
      assertThrows(IOException.class, () -> client.newCall(request).execute());
    }
  }
}
