package dev.sorcha.peer.core.gossip;

import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class TransactionPoolTest {

  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private final Transaction a = tx("aaaa");
  private final Transaction b = tx("bbbb");
  private final Transaction c = tx("cccc");

  @Test
  void dropsOldestBodyWhenFull() {
    TransactionPool pool = new TransactionPool(8);
    pool.put(a);
    pool.put(b);
    assertThat(pool.find(a.id())).contains(a);
    pool.put(c);
    assertThat(pool.find(a.id())).isEmpty();
    assertThat(pool.find(b.id())).contains(b);
    assertThat(pool.find(c.id())).contains(c);
  }

  @Test
  void aBodyCountsOnce() {
    TransactionPool pool = new TransactionPool(8);
    pool.put(a);
    pool.put(a);
    pool.put(b);
    assertThat(pool.find(a.id())).contains(a);
  }

  @Test
  void oversizedBodyDisplacesNoOther() {
    TransactionPool pool = new TransactionPool(8);
    Transaction large = tx("nine byte");
    pool.put(a);
    pool.put(large);
    assertThat(pool.find(large.id())).isEmpty();
    assertThat(pool.find(a.id())).contains(a);
  }

  @Test
  void dropsSavedBodiesAfterAMoment() {
    TransactionPool pool = new TransactionPool(8);
    pool.age(now, anything -> true);
    pool.put(a);
    pass(TransactionPool.SOON, pool, anything -> true);
    pool.put(b);
    assertThat(pool.find(a.id())).contains(a);
    pass(TransactionPool.SOON, pool, anything -> true);
    assertThat(pool.find(a.id())).isEmpty();
    assertThat(pool.find(b.id())).contains(b);
    pool.put(c);
    assertThat(pool.find(b.id())).as("the first one gave its bytes back").contains(b);
  }

  @Test
  void frequentAgingDropsNothingEarlier() {
    TransactionPool pool = new TransactionPool(8);
    pool.age(now, anything -> true);
    pool.put(a);
    for (int i = 0; i < 9; i++) {
      pass(TransactionPool.SOON.dividedBy(10), pool, anything -> true);
    }
    assertThat(pool.find(a.id())).contains(a);
  }

  @Test
  void keepsUnsavedBodies() {
    TransactionPool pool = new TransactionPool(8);
    pool.put(a);
    pool.put(b);
    for (int i = 0; i < 5; i++) {
      pass(TransactionPool.SOON, pool, b.id()::equals);
    }
    assertThat(pool.find(a.id())).contains(a);
    assertThat(pool.find(b.id())).isEmpty();
    assertThat(pool.besides(b.id()::equals)).extracting(Announcement::id).containsExactly(a.id());
    pool.put(b);
    pool.put(c);
    assertThat(pool.find(a.id())).as("the oldest leaves first all the same").isEmpty();
  }

  private void pass(Duration time, TransactionPool pool, Predicate<TxId> onDisk) {
    now = now.plus(time);
    pool.age(now, onDisk);
  }
}
