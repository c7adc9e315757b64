package accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarm4j.Faults;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;

class DepositTest extends AccountsTest {

  @Test
  void depositsAddUp() {
    accounts.deposit("savings", 30);
    accounts.deposit("savings", 12);

    assertThat(accounts.balance("savings")).isEqualTo(42);
  }

  @Test
  void aSilentDatabaseCausesAnErrorAndNoEndlessWait(Faults faults) {
    try (var cut = faults.between(Faults.APPLICATION, "postgres").partition()) {
      assertThatThrownBy(() -> accounts.balance("savings")).isInstanceOf(DataAccessException.class);
    }
    await().ignoreExceptions().until(() -> accounts.balance("unused") == 0);
  }
}
