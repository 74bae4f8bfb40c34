package dev.sorcha.peer.app.cli.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.app.cli.json.Document;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the one-sentence summary of own transactions. */
final class SubmissionSummaryTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0001',
      textBlock =
          """
          "accepted":0,"waiting":0,"refused":0 | none since the start
          "accepted":353,"waiting":0,"refused":0,"p95Ms":24.3,"lastArrived":998000 | all 353 transactions confirmed; 95 % within 24 ms, the last one 2 s ago
          "accepted":12,"waiting":12,"oldest":880000,"reason":"no peer is connected" | 12 transactions on their way, the oldest 2 min: no peer is connected
          "accepted":9,"waiting":1,"oldest":999000,"reason":"its turn" | 1 transaction on its way
          "waiting":1,"oldest":999000,"waitingContents":{"messages":500,"transactions":0} | 500 messages on their way
          "accepted":4,"acceptedContents":{"messages":1002,"transactions":1} | all 1002 messages and 1 transaction confirmed
          "accepted":1,"acceptedContents":{"messages":1,"transactions":0} | 1 message confirmed
          "accepted":3,"safe":2,"discarded":1 | 2 transactions confirmed, 1 discarded
          "accepted":9,"waiting":0,"refused":1 | 1 transaction was taken by no peer, see 'sorcha-peer dead'
          """)
  void sentenceNamesWhatWaitsAndWhy(String submissions, String sentence) {
    assertThat(
            SubmissionSummary.sentence(
                Document.parse(
                        ("{\"peersReachable\":0,\"submissions\":{" + submissions + "}}")
                            .getBytes(StandardCharsets.UTF_8),
                        NodeJson.Status.class)
                    .value(),
                Instant.ofEpochMilli(1_000_000)))
        .isEqualTo(sentence);
  }
}
