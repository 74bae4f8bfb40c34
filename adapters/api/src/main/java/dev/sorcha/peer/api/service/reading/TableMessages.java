package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.values.MessageSource;
import dev.sorcha.peer.values.TableId;
import dev.sorcha.peer.values.TableMessage;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** Reads the snapshots and changes of tables like any other stored messages. One thread uses it. */
public final class TableMessages implements MessageSource {

  private final MessageOpener opener;

  public TableMessages(Backend backend, Topics topics) {
    // Tables disregard deadlines, so any clock will do.
    this.opener =
        new MessageOpener(
            new DeliveryReader(backend, ApiCallObserver.NOBODY),
            topics,
            InstantSource.fixed(Instant.EPOCH),
            Frame.MAX_WHOLE);
  }

  @Override
  public void forEach(IndexEntry entry, Handler handler) throws StoreException {
    try (opener) {
      for (long position = entry.first(); position <= entry.last(); position++) {
        Optional<OpenedMessage> opened = opener.openStored(entry, position);
        if (opened.isEmpty()) {
          return;
        }
        OpenedMessage message = opened.get();
        if (message.content().marks().tableVersion() != 0) {
          handler.handle(
              new TableMessage(
                  new TableId(message.header().topic(), entry.origin()),
                  opener.signer(),
                  message.origin().generation(),
                  entry.keyStatus().isRetired(),
                  message.content().marks(),
                  message.header().time(),
                  message.content().headers(),
                  message.content().payload()));
        }
      }
    }
  }
}
