package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.core.model.TxId;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HttpDeliveriesTest {

  /** A worker that lost a transaction to another one. */
  private static final class Worker implements Feed {
    private final List<Delivered> written = new ArrayList<>();

    @Override
    public List<Delivered> next(Duration timeout) {
      return List.of();
    }

    @Override
    public boolean sending(Delivered row) {
      return row.sequence() != 2;
    }

    @Override
    public void written(Delivered row) {
      written.add(row);
    }

    @Override
    public void close() {}
  }

  @Test
  void reportsOnlySentTransactionsAsHandedOver() throws Exception {
    Delivered first =
        new Delivered(1, new TxId(0, 0, 0, 1), 1, 0, "", Optional.empty(), Optional.empty(), false);
    Delivered lost =
        new Delivered(2, new TxId(0, 0, 0, 2), 1, 0, "", Optional.empty(), Optional.empty(), false);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Worker worker = new Worker();

    List<Delivered> rows = List.of(first, lost);
    HttpDeliveries.writeBatch(
        out, worker, rows, index -> DeliveryJson.Row.of(rows.get(index)), _ -> Optional.empty());

    assertThat(out.toString(UTF_8)).contains("id: 1\n").doesNotContain("id: 2\n");
    assertThat(worker.written).containsExactly(first);
  }
}
