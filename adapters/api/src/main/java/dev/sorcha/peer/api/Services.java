package dev.sorcha.peer.api;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.ContentCounter;
import dev.sorcha.peer.api.service.admin.NodeControl;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.admin.TopicWaits;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.subscribers.Acknowledgements;
import dev.sorcha.peer.api.service.subscribers.LiveSubscribers;
import dev.sorcha.peer.api.service.subscribers.Rejections;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.SubscriberControl;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.api.service.subscribers.Verdicts;
import dev.sorcha.peer.api.service.validation.Validators;
import dev.sorcha.peer.api.service.values.ValueTables;
import dev.sorcha.peer.api.service.whereabouts.Locator;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.values.Values;
import java.util.Optional;

/**
 * The services of one node. HTTP, gRPC and an embedding application all use these same instances.
 *
 * <p>A method that returns no future may block, so it must not run on a thread of the node. An
 * error that the caller can act on is an {@code ApiException}.
 */
public record Services(
    Submitter submitter,
    DeliveryReader reader,
    StoredSubscribers subscribers,
    Subscriptions subscriptions,
    Acknowledgements acknowledgements,
    Verdicts verdicts,
    Publications publications,
    MessageReader messages,
    TopicWaits waits,
    ContentCounter contents,
    Rejections rejections,
    SubscriberControl subscriberControl,
    Optional<Values> values,
    ValueTables tables,
    Validators validators,
    Locator locator,
    Admin admin,
    NodeMonitor monitor) {

  /** Creates the services. They start no thread and need not be closed. */
  public static Services of(
      PeerId self,
      Backend backend,
      Topics topics,
      Optional<Values> values,
      ApiCallObserver observer,
      NodeMonitor monitor,
      NodeControl control) {
    DeliveryReader reader = new DeliveryReader(backend, observer);
    Submitter submitter = new Submitter(self, backend, observer, monitor::countOversizedSubmission);
    MessageReader messages = new MessageReader(backend, reader, topics, monitor::latestTime);
    var live = new LiveSubscribers(backend);
    var stored =
        new StoredSubscribers(backend, reader, topics, monitor::recordAction, monitor::backlogs);
    var rejections = new Rejections(backend, reader, stored, live, messages, monitor::recordAction);
    return new Services(
        submitter,
        reader,
        stored,
        new Subscriptions(backend, reader, stored, live),
        new Acknowledgements(backend, stored, live),
        new Verdicts(backend, stored, rejections),
        new Publications(submitter, topics, monitor::latestTime),
        messages,
        new TopicWaits(backend, topics, monitor),
        new ContentCounter(backend, topics),
        rejections,
        new SubscriberControl(
            backend, reader, messages, stored, live, rejections, monitor::recordAction),
        values,
        new ValueTables(values, backend, topics),
        new Validators(control.validation(), monitor::recordAction),
        new Locator(backend, messages, control.validation(), monitor),
        new Admin(backend, monitor, control),
        monitor);
  }
}
