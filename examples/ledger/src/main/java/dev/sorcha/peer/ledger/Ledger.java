package dev.sorcha.peer.ledger;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.sql.SQLException;
import java.util.StringJoiner;

/**
 * One member's entries and balances. The outcome of an entry depends only on the genesis and on
 * earlier entries, so it is the same for every member. Never let a rule depend on a clock, or on
 * what one node knows.
 *
 * <p>Use it from one thread, and close the database after any failure other than a {@link Refusal}.
 */
final class Ledger {

  private final Genesis genesis;
  private final Database database;

  Ledger(Genesis genesis, Database database) throws SQLException {
    this.genesis = genesis;
    this.database = database;
    database.run("BEGIN IMMEDIATE");
    database.run("CREATE TABLE IF NOT EXISTS entries (number INTEGER PRIMARY KEY, text TEXT)");
    database.run("CREATE TABLE IF NOT EXISTS balances (account TEXT PRIMARY KEY, amount INTEGER)");
    database.run(
        "CREATE TABLE IF NOT EXISTS used (payer TEXT, reference TEXT, UNIQUE (payer, reference))");
    database.run("INSERT OR IGNORE INTO entries VALUES (0, ?)", genesis.id());
    if (!entry(0).equals(genesis.id())) {
      throw new IllegalStateException("genesis.txt has changed since ledger.db was created");
    }
    for (var account : genesis.accounts().entrySet()) {
      database.run(
          "INSERT OR IGNORE INTO balances VALUES (?, ?)",
          account.getKey(),
          account.getValue().openingBalance());
    }
    database.run("COMMIT");
  }

  /** Commits a new transfer as the next entry, and returns that entry. */
  String order(String transfer, PrivateKey key)
      throws GeneralSecurityException, Refusal, SQLException {
    requireUnused(Transfer.verify(transfer, genesis));
    long last = lastNumber();
    String unsigned = "entry " + (last + 1) + " " + Crypto.hash(entry(last)) + " " + transfer;
    String text = genesis.sign(genesis.orderer(), key, unsigned);
    append(text);
    return text;
  }

  /** Commits the next entry together with its effect. A repeated entry changes nothing. */
  void append(String text) throws GeneralSecurityException, Refusal, SQLException {
    Entry entry = Entry.verify(text, genesis);
    long next = lastNumber() + 1;
    if (entry.number() > next) {
      throw new IllegalStateException(
          "entry %d is missing, but entry %d has arrived; import another member's export"
              .formatted(next, entry.number()));
    }
    if (entry.number() < next && text.equals(entry(entry.number()))) {
      return;
    }
    if (entry.number() < next || !entry.previous().equals(Crypto.hash(entry(next - 1)))) {
      throw new IllegalStateException(
          "the orderer has signed two histories: entry " + entry.number() + " contradicts ours");
    }
    database.run("BEGIN IMMEDIATE");
    database.run("INSERT INTO entries VALUES (?, ?)", next, text);
    String outcome;
    try {
      outcome = settle(Transfer.verify(entry.transfer(), genesis));
    } catch (Refusal refusal) {
      outcome = "refused: " + refusal.getMessage();
    }
    database.run("COMMIT");
    System.out.println(next + " " + outcome);
  }

  private String settle(Transfer transfer) throws Refusal, SQLException {
    requireUnused(transfer);
    // An overdraft uses up its reference too, or anyone could replay it once the payer has money.
    database.run("INSERT INTO used VALUES (?, ?)", transfer.payer(), transfer.reference());
    if (balance(transfer.payer()) < transfer.amount()) {
      return "refused " + transfer + ": insufficient funds";
    }
    String add = "UPDATE balances SET amount = amount + ? WHERE account = ?";
    database.run(add, -transfer.amount(), transfer.payer());
    database.run(add, transfer.amount(), transfer.payee());
    return "paid " + transfer;
  }

  private void requireUnused(Transfer transfer) throws Refusal, SQLException {
    String query = "SELECT 1 FROM used WHERE payer = ? AND reference = ?";
    if (database.run(query, transfer.payer(), transfer.reference()).isPresent()) {
      throw new Refusal(transfer.payer() + " has already used " + transfer.reference());
    }
  }

  /** Returns the balances after the last entry, and its hash for members to compare. */
  String summary() throws GeneralSecurityException, SQLException {
    database.run("BEGIN");
    long last = lastNumber();
    StringJoiner lines = new StringJoiner("\n");
    lines.add("after entry " + last + " with hash " + Crypto.hash(entry(last)));
    for (String account : genesis.accounts().keySet()) {
      lines.add(account + " " + balance(account));
    }
    database.run("COMMIT");
    return lines.toString();
  }

  long lastNumber() throws SQLException {
    return Long.parseLong(database.run("SELECT max(number) FROM entries").orElseThrow());
  }

  /** Returns the text of a stored entry. Number 0 is the ID of the genesis. */
  String entry(long number) throws SQLException {
    return database.run("SELECT text FROM entries WHERE number = ?", number).orElseThrow();
  }

  private long balance(String account) throws SQLException {
    String query = "SELECT amount FROM balances WHERE account = ?";
    return Long.parseLong(database.run(query, account).orElseThrow());
  }
}
