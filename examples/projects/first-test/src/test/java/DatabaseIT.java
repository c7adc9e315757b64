import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.junit.SwarmTest;
import java.sql.DriverManager;
import java.sql.SQLException;

class DatabaseIT {
  @SwarmTest(stack = "shop.yml", containers = SwarmTest.Containers.ALWAYS, freePorts = true)
  void queriesFailOnlyDuringAPartition(Swarm swarm, Faults faults) throws SQLException {
    String server = swarm.services().uri("shop_db", 5432).getAuthority();
    String url = "jdbc:postgresql://" + server + "/postgres?connectTimeout=5&socketTimeout=5";
    assertEquals(42, query(url));

    try (var partition = faults.between(Faults.APPLICATION, "db").partition()) {
      assertThrows(SQLException.class, () -> query(url));
    }

    assertEquals(42, query(url));
  }

  private static int query(String url) throws SQLException {
    try (var connection = DriverManager.getConnection(url, "postgres", "example");
        var rows = connection.createStatement().executeQuery("select 6 * 7")) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
