package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.base.facts.Gap;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A feed that withholds some rows of another one. It reports their gaps with the next row that
 * passes, and until then as {@link #pendingGap}.
 */
public abstract class WithholdingFeed implements Feed {

  protected final Feed rows;
  private volatile Optional<Gap> carried = Optional.empty();

  protected WithholdingFeed(Feed rows) {
    this.rows = rows;
  }

  /** Keeps the gap of a withheld row. */
  protected final void carry(Optional<Gap> gap) {
    carried = withCarried(gap);
  }

  /** Returns a row that passes, with the gaps of those that were withheld before it. */
  protected final Delivered withCarriedGap(Delivered row) {
    if (carried.isEmpty()) {
      return row;
    }
    Delivered told = row.withGap(withCarried(row.gap()));
    carried = Optional.empty();
    return told;
  }

  private Optional<Gap> withCarried(Optional<Gap> later) {
    return carried.map(gap -> later.map(gap::span).orElse(gap)).or(() -> later);
  }

  @Override
  public List<Delivered> next(Duration time) throws InterruptedException {
    return rows.next(time);
  }

  @Override
  public final Optional<Gap> pendingGap() {
    return withCarried(rows.pendingGap());
  }

  @Override
  public final void requireOpen() {
    rows.requireOpen();
  }

  @Override
  public boolean sending(Delivered row) {
    return rows.sending(row);
  }

  @Override
  public final int deliveries(Delivered row) {
    return rows.deliveries(row);
  }

  @Override
  public final void requireUndamaged(Delivered row) {
    rows.requireUndamaged(row);
  }

  @Override
  public final void written(Delivered row) {
    rows.written(row);
  }

  @Override
  public final void close() {
    rows.close();
  }
}
