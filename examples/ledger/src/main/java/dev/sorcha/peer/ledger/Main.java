package dev.sorcha.peer.ledger;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** The command line. A member's files are in the working directory. */
final class Main {

  private static final Path KEY = Path.of("account.key");
  private static final Map<String, Integer> ARGUMENT_COUNTS =
      Map.of("key", 0, "order", 1, "follow", 1, "pay", 5, "balances", 0, "export", 0, "import", 1);
  private static final String USAGE =
      """
      usage: ledger key | balances | export | import FILE
             ledger order DATA_FOLDER | follow DATA_FOLDER
             ledger pay DATA_FOLDER PAYER PAYEE AMOUNT REFERENCE
      """;

  private Main() {}

  public static void main(String[] words) {
    if (words.length == 0 || ARGUMENT_COUNTS.getOrDefault(words[0], -1) != words.length - 1) {
      System.err.print(USAGE);
      System.exit(64);
    }
    try {
      run(words);
    } catch (Exception failure) {
      Throwable cause =
          failure instanceof CompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      boolean isExplained = cause instanceof Refusal || cause instanceof IllegalStateException;
      System.err.println("error: " + (isExplained ? cause.getMessage() : cause));
      System.exit(1);
    }
  }

  private static void run(String[] words) throws Exception {
    if (words[0].equals("key")) {
      System.out.println(Crypto.createKey(KEY));
      return;
    }
    Genesis genesis = Genesis.read(Path.of("genesis.txt"));
    try (Database database = new Database()) {
      Ledger ledger = new Ledger(genesis, database);
      switch (words[0]) {
        case "balances" -> System.out.println(ledger.summary());
        case "export" -> {
          for (long number = 1; number <= ledger.lastNumber(); number++) {
            System.out.println(ledger.entry(number));
          }
        }
        case "import" -> {
          try (BufferedReader lines = Files.newBufferedReader(Path.of(words[1]))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
              ledger.append(line.replace("\uFEFF", ""));
            }
          }
        }
        default -> runAtNode(words, genesis, ledger);
      }
    }
  }

  private static void runAtNode(String[] words, Genesis genesis, Ledger ledger) throws Exception {
    try (Peer peer = PeerClient.builder().dataFolder(Path.of(words[1])).build()) {
      Member member = new Member(peer, genesis);
      switch (words[0]) {
        case "order" -> member.order(ledger, Crypto.privateKey(KEY));
        case "follow" -> member.follow(ledger);
        default -> member.pay(Crypto.privateKey(KEY), words[2], words[3], words[4], words[5]);
      }
    }
  }
}
