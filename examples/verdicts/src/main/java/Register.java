import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Verdict;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * Stores each transfer that the validator has accepted exactly once, in the file register.db. Its
 * argument is the data folder of a running node.
 */
final class Register {

  private static final String DATABASE =
      "jdbc:sqlite:register.db?journal_mode=WAL&synchronous=FULL";

  private final Peer peer;
  private final Connection database;

  private Register(Peer peer, Connection database) throws SQLException {
    this.peer = peer;
    this.database = database;
    update(
        "CREATE TABLE IF NOT EXISTS transfers"
            + " (hash TEXT PRIMARY KEY, payer TEXT, payee TEXT, amount INTEGER)");
    update("CREATE TABLE IF NOT EXISTS balances (account TEXT PRIMARY KEY, balance INTEGER)");
    database.setAutoCommit(false);
  }

  public static void main(String[] arguments) throws Exception {
    try (Connection database = DriverManager.getConnection(DATABASE);
        Peer peer = PeerClient.builder().dataFolder(Path.of(arguments[0])).build()) {
      Register register = new Register(peer, database);
      try (Consumer consumer = peer.subscriber("register").consume(register::handle)) {
        consumer.await();
      }
    }
  }

  /** The delivery is acknowledged when this method returns, and repeated if it throws. */
  private void handle(Delivery delivery) throws InterruptedException, SQLException {
    if (awaitVerdict(delivery.hash()).accepted()) {
      store(delivery.hash(), Transfer.parse(delivery.bytes()));
    }
  }

  /** The validator has its own cursor, so it may be behind the register or not running at all. */
  private Verdict awaitVerdict(String hash) throws InterruptedException {
    while (true) {
      for (Verdict verdict :
          peer.status(hash).toCompletableFuture().join().orElseThrow().verdicts()) {
        if (verdict.subscriber().equals(Validator.NAME)) {
          return verdict;
        }
      }
      Thread.sleep(100);
    }
  }

  /**
   * A crash between the commit and the acknowledgement repeats the delivery. The hash is committed
   * together with the balances, so the repetition changes nothing.
   */
  private void store(String hash, Transfer transfer) throws SQLException {
    String insert = "INSERT INTO transfers VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING";
    String add =
        "INSERT INTO balances VALUES (?, ?)"
            + " ON CONFLICT DO UPDATE SET balance = balance + excluded.balance";
    try {
      if (update(insert, hash, transfer.payer(), transfer.payee(), transfer.amount()) == 1) {
        update(add, transfer.payer(), -transfer.amount());
        update(add, transfer.payee(), transfer.amount());
        database.commit();
        System.out.println("stored " + transfer);
      }
    } finally {
      database.rollback(); // Undoes whatever was not committed.
    }
  }

  private int update(String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = database.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}
