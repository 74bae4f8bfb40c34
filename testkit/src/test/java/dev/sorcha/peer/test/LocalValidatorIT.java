package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.client.Candidate;
import dev.sorcha.peer.client.Invalid;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Receipt;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests validators that run in their node's process. */
final class LocalValidatorIT {

  @RegisterExtension
  static final TestNetwork network =
      TestNetwork.of(2).set("TransactionDistribution.Validate", "true");

  @Test
  void validatorJudgesSubmittedAndReceivedTransactionsWithoutChangingThem() {
    Map<String, Candidate.Source> atSecond = new ConcurrentHashMap<>();
    try (Peer first = network.node(0).connect();
        Peer second = network.node(1).connect()) {
      first.validate(transaction -> {
        if (transaction.bytes()[0] == 'f') {
          throw new Invalid("bad signature");
        }
        Arrays.fill(transaction.bytes(), (byte) 0);
        return transaction.bytes().length != 2;
      });
      second.validate(transaction -> {
        atSecond.put(transaction.hash(), transaction.source());
        return true;
      });

      assertThatThrownBy(first.submit("forged".getBytes(UTF_8)).toCompletableFuture()::join)
          .cause()
          .isInstanceOfSatisfying(
              PeerException.InvalidTransaction.class,
              invalid -> assertThat(invalid.reason()).isEqualTo("bad signature"));
      assertThatThrownBy(first.submit("no".getBytes(UTF_8)).toCompletableFuture()::join)
          .hasCauseInstanceOf(PeerException.InvalidTransaction.class);
      for (int size : new int[] {1, 3 << 19}) {
        byte[] valid = "v".repeat(size).getBytes(UTF_8);
        String hash = first.submit(valid).toCompletableFuture().join().hash();
        network.awaitEverywhere(hash);

        assertThat(second.find(hash).toCompletableFuture().join()).contains(valid);
        assertThat(atSecond).containsEntry(hash, Candidate.Source.RECEIVED);
      }
      assertThat(atSecond).hasSize(2);
    }
  }

  @Test
  void closingClientValidatesItsLastSubmissions() {
    CompletableFuture<Receipt> receipt;
    CountDownLatch isClosing = new CountDownLatch(1);
    try (Peer second = network.node(1).connect()) {
      second.validate(_ -> true);
      try (Peer first = network.node(0).connect()) {
        first.validate(_ -> {
          isClosing.await();
          return true;
        });
        receipt = first.submit("last".getBytes(UTF_8)).toCompletableFuture();
        isClosing.countDown();
      }

      assertThat(receipt).isCompleted();
      network.awaitEverywhere(receipt.join().hash());
    }
  }
}
