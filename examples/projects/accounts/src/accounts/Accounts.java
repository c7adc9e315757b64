package accounts;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;

/** An application that keeps deposits in PostgreSQL. */
@SpringBootApplication
public class Accounts {
  private final JdbcTemplate database;

  Accounts(JdbcTemplate database) {
    this.database = database;
  }

  public static void main(String[] args) {
    SpringApplication.run(Accounts.class, args);
  }

  public void deposit(String account, int amount) {
    database.update("INSERT INTO deposits VALUES (?, ?)", account, amount);
  }

  public int balance(String account) {
    return database.queryForObject(
        "SELECT coalesce(sum(amount), 0) FROM deposits WHERE account = ?", int.class, account);
  }
}
