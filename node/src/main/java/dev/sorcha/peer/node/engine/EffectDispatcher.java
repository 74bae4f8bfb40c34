package dev.sorcha.peer.node.engine;

import dev.sorcha.peer.base.loop.EffectHandler;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.net.peerport.wiring.PeerTransport;
import dev.sorcha.peer.node.history.HistoryService;
import dev.sorcha.peer.node.logging.Journal;
import dev.sorcha.peer.node.validation.ValidationQueue;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.util.Optional;
import java.util.function.Consumer;

/** Passes each effect to the adapter that carries it out. */
public final class EffectDispatcher implements EffectHandler {

  private final PeerTransport port;
  private final TransactionStore store;
  private final Optional<ValidationQueue> validation;
  private final HistoryService history;
  private final Consumer<AddressSource> addresses;
  private final Journal events;

  EffectDispatcher(
      PeerTransport port,
      TransactionStore store,
      Optional<ValidationQueue> validation,
      HistoryService history,
      Consumer<AddressSource> addresses,
      Journal events) {
    this.history = history;
    this.port = port;
    this.store = store;
    this.validation = validation;
    this.addresses = addresses;
    this.events = events;
  }

  @Override
  public void onBatchEnded() {
    validation.ifPresent(ValidationQueue::onBatchEnded);
    store.flushQueue();
    port.flush();
  }

  @Override
  public void handle(Effect.ForAdapter effect) {
    switch (effect) {
      case Effect.Dial dial -> port.dial(dial);
      case Effect.Send send when send.hasPriority() ->
          port.sendWithPriority(send.link(), send.frame());
      case Effect.Send(var link, var dialect, var frame, _) -> port.send(link, dialect, frame);
      case Effect.Close(var link, _) -> port.close(link);
      case Effect.Call(var to, var at, var transport, var request) ->
          port.call(to, at, transport, request);
      case Effect.StopReading(var peer, var time) -> port.stopReading(peer, time);
      case Effect.HangUp(var to, var at) -> port.hangUp(to, at);
      case Effect.OfRelay work -> port.relay(work);
      case Effect.Save(var change) -> save(history.byWallClock(change));
      case Effect.Load(var id, var reader) -> store.loader().load(id, reader);
      case Effect.CheckStored(var ids) -> store.loader().checkStored(ids);
      case Effect.LoadBodies request -> store.loader().loadBodies(request);
      case Effect.LoadChunk(var id, var place, var reader) ->
          store.loader().loadChunk(id, place, reader);
      case Effect.LoadContents(var id, var reader) -> store.loader().loadContents(id, reader);
      case Effect.OfHistory ofHistory -> history.handle(ofHistory);
      case Effect.LookUp(var source) -> addresses.accept(source);
      case Effect.Publish(var event) -> {
        events.published(event);
        if (event instanceof NodeEvent.PartitionSuspected) {
          store.setPartitionSuspected(true);
        } else if (event instanceof NodeEvent.PartitionOver) {
          store.setPartitionSuspected(false);
        }
      }
    }
  }

  private void save(Change change) {
    if (validation.isPresent()) {
      validation.get().enqueue(change);
    } else {
      store.enqueue(change);
    }
  }
}
