package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.disk.DataDirectory;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;

/**
 * A process that accepts transactions and prints "sequence id" per acknowledged one. It never ends
 * by itself.
 */
final class AcceptUntilKilled {

  private static final int IN_FLIGHT = 50;

  private AcceptUntilKilled() {}

  /**
   * Accepts transactions.
   *
   * @param arguments the data folder, and a number that makes the bytes of this round unique
   */
  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.US_ASCII);
    Semaphore permits = new Semaphore(IN_FLIGHT);
    try (DataDirectory directory = DataDirectory.open(folder);
        TransactionStore store =
            TransactionStore.open(
                directory.path(),
                folder.resolve(TransactionStore.QUEUE_FILE),
                StoreConfig.DEFAULT,
                OpenStore.eachAnswer(said -> {
                  if (said instanceof Input.Accepted accepted) {
                    out.println(accepted.sequence() + " " + accepted.id());
                  }
                  permits.release();
                }),
                fresh -> {})) {
      for (long i = 0; ; i++) {
        permits.acquire();
        byte[] body = (arguments[1] + " " + i).getBytes(StandardCharsets.UTF_8);
        Transaction transaction = Transaction.of(body);
        store.save(new Change.Accept(transaction));
        if (i % 3 == 0) {
          store.save(new Change.Release(transaction.id()));
        }
      }
    }
  }
}
