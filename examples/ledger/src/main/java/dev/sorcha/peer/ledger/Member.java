package dev.sorcha.peer.ledger;

import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.MessageHandler;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.Topic;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;

/** Publishes and reads the ledger's two topics at a member's own node. */
record Member(Peer peer, Genesis genesis) {

  private static final String TRANSFERS = "ledger.transfers";
  private static final String ENTRIES = "ledger.entries";

  /** Asks for a payment. It is safe to repeat this with the same reference at any time. */
  void pay(PrivateKey key, String payer, String payee, String amount, String reference)
      throws GeneralSecurityException, Refusal {
    String text =
        genesis.sign(payer, key, String.join(" ", "pay", payer, payee, amount, reference));
    Transfer transfer = Transfer.verify(text, genesis);
    publish(TRANSFERS, text);
    System.out.println("requested " + transfer);
  }

  /**
   * Turns transfers into entries. Each entry is committed before it is published, so a crash cannot
   * give its number to another transfer, and can leave only the last entry unpublished.
   */
  void order(Ledger ledger, PrivateKey key) throws SQLException {
    if (ledger.lastNumber() > 0) {
      publish(ENTRIES, ledger.entry(ledger.lastNumber()));
    }
    read(
        peer.topic(TRANSFERS),
        "ledger-orderer",
        message -> publish(ENTRIES, ledger.order(message.text(), key)));
  }

  /** Applies entries. The filter keeps other nodes from replaying genuine ones out of order. */
  void follow(Ledger ledger) {
    read(
        peer.topic(ENTRIES).fromOrigins(genesis.origin()),
        "ledger-follower",
        message -> ledger.append(message.text()));
  }

  private void publish(String topic, String text) {
    peer.topic(topic).publish(text).toCompletableFuture().join();
  }

  /** Reads until something fails. That message stays unacknowledged for the next start. */
  private static void read(Topic topic, String name, MessageHandler handler) {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    MessageHandler guarded =
        message -> {
          if (stopped.isDone()) {
            throw new IllegalStateException("the reader has stopped"); // The client is retrying.
          }
          try {
            handler.handle(message);
          } catch (Refusal refusal) {
            System.out.println("ignored a message: " + refusal.getMessage());
          } catch (Exception failure) {
            stopped.completeExceptionally(failure);
            throw failure;
          }
        };
    // Late messages need no special care, because references and entry numbers decide what counts.
    Consumer consumer =
        topic
            .subscriber(name)
            .startAfter(0)
            .onLate(guarded)
            .onFatalError(stopped::completeExceptionally)
            .consume(guarded);
    try (consumer) {
      stopped.join();
    }
  }
}
