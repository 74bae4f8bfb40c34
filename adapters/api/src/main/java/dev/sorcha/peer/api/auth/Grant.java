package dev.sorcha.peer.api.auth;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.RejectedItems;
import dev.sorcha.peer.api.service.subscribers.Rejections;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.Verdicts;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An API token and its rights. A grant with another token or other rights is another one, so what
 * was opened with the old one ends.
 *
 * @param name name of the application that has the token
 * @param scopes further rights, each for some topics only
 * @param bindings the only subscribers that the holder may use; empty if it is not bound
 * @param token the secret
 */
public record Grant(
    String name,
    Set<Right> rights,
    List<TopicRight> scopes,
    List<SubscriberBinding> bindings,
    String token) {

  public Grant {
    rights = Set.copyOf(rights);
    scopes = List.copyOf(scopes);
    bindings = List.copyOf(bindings);
  }

  public Grant(String name, Set<Right> rights, String token) {
    this(name, rights, List.of(), List.of(), token);
  }

  /**
   * Creates a grant from rights such as {@code read,submit} or {@code publish:orders,read:stock.*}.
   *
   * @throws IllegalArgumentException with the expected words
   */
  public static Grant of(String name, String rights, String token) {
    Set<Right> plain = EnumSet.noneOf(Right.class);
    List<TopicRight> scopes = new ArrayList<>();
    List<SubscriberBinding> bindings = new ArrayList<>();
    for (String word : new LinkedHashSet<>(List.of(rights.split(",", -1)))) {
      if (word.startsWith(SubscriberBinding.PREFIX)) {
        bindings.add(new SubscriberBinding(word.substring(SubscriberBinding.PREFIX.length())));
      } else {
        Right.of(word).ifPresentOrElse(plain::add, () -> scopes.add(TopicRight.parse(word)));
      }
    }
    if (!bindings.isEmpty() && plain.contains(Right.OPERATE)) {
      throw new IllegalArgumentException(
          "rights: operate allows everything, so subscriber:NAME cannot limit it");
    }
    if (plain.isEmpty() && scopes.isEmpty()) {
      throw new IllegalArgumentException(
          "rights: subscriber:NAME only limits other rights; add one such as read:TOPIC");
    }
    return new Grant(name, plain, scopes, bindings, token);
  }

  /** The holder, as the limits that applications share know it. */
  public ShareOwner shareOwner() {
    return new ShareOwner(name, has(Right.OPERATE));
  }

  /** Returns all rights as {@link #of} reads them. */
  public List<String> words() {
    return Stream.of(
            rights.stream().sorted().map(Right::word),
            scopes.stream().map(TopicRight::word),
            bindings.stream().map(SubscriberBinding::word))
        .flatMap(words -> words)
        .toList();
  }

  /** Whether the holder has a right for everything, or at least for some topics. */
  public boolean hasForSomeTopics(Right right) {
    return has(right) || scopes.stream().anyMatch(scope -> scope.right() == right);
  }

  /** Whether the holder has a right for a topic, or for all topics of a pattern. */
  public boolean has(Right right, String pattern) {
    return has(right)
        || scopes.stream()
            .anyMatch(scope -> scope.right() == right && scope.topics().matches(pattern));
  }

  /** The topics that the holder may read. */
  public List<TopicFilter> readableTopics() {
    return has(Right.READ)
        ? List.of(TopicFilter.ALL)
        : scopes.stream().filter(it -> it.right() == Right.READ).map(TopicRight::topics).toList();
  }

  /** The same topics as patterns that commas separate. */
  public String readablePatterns() {
    return readableTopics().stream().map(TopicFilter::toString).collect(Collectors.joining(","));
  }

  /** Whether the holder may read a rejected message or transaction. */
  public boolean mayRead(Rejection rejection) {
    return has(Right.READ)
        || RejectedItems.rowOf(rejection)
            .message()
            .filter(entry -> has(Right.READ, MessageSelection.topicOf(entry.listing())))
            .isPresent();
  }

  /** Throws an {@link ApiException} with MISSING_RIGHT unless the holder may publish in a topic. */
  public void requirePublish(String topic) {
    if (!has(Right.SUBMIT, topic)) {
      throw missing("publish:" + topic);
    }
  }

  /** The same for reading all these topics. */
  public void requireRead(TopicFilter topics) {
    for (String pattern : topics.patterns()) {
      if (!has(Right.READ, pattern)) {
        throw missing("read:" + pattern);
      }
    }
  }

  /** The same for using a subscriber and reading what it reads. */
  public void requireRead(StoredSubscribers subscribers, String subscriber) {
    requireView(subscribers, subscriber);
    requireUse(subscribers, subscriber);
  }

  /**
   * The same for opening or changing a subscriber. It belongs to the name of the token that created
   * it, and only operators and the tokens that are bound to it may use it too.
   */
  public void requireUse(StoredSubscribers subscribers, String subscriber) {
    requireSubscriber(subscriber);
    if (bindings.isEmpty()
        && !has(Right.OPERATE)
        && subscribers.ownerOf(subscriber).filter(owner -> !owner.equals(name)).isPresent()) {
      throw refusal(
          "needs the right '%s%s', because that subscriber belongs to another application"
              .formatted(SubscriberBinding.PREFIX, subscriber));
    }
  }

  /** The same for looking at what a subscriber has read. The error names none of its topics. */
  public void requireView(StoredSubscribers subscribers, String subscriber) {
    requireSubscriber(subscriber);
    if (!has(Right.READ) && !subscribers.find(subscriber).map(this::mayReadTopicsOf).orElse(true)) {
      throw refusal("lacks the right to read what the subscriber '" + subscriber + "' reads");
    }
  }

  /**
   * The same for the bytes of a transaction. One that reads only some topics may have their
   * envelopes. The error does not reveal whether the node has the transaction.
   */
  public void requireRead(MessageReader messages, TxId id) {
    if (!hasForEnvelope(Right.READ, messages, id)) {
      throw missing(Right.READ.word());
    }
  }

  /** The same for replacing a rejection, whose topic its subscriber may no longer read. */
  public void requireRead(Rejections rejections, String subscriber, long position) {
    if (!has(Right.READ)
        && rejections.list(subscriber, Math.max(0, position - 1)).stream()
            .anyMatch(kept -> kept.position() == position && !mayRead(kept))) {
      throw refusal("lacks the right to read the item at position " + position);
    }
  }

  private boolean hasForEnvelope(Right right, MessageReader messages, TxId id) {
    return has(right)
        || (hasForSomeTopics(right)
            && messages.topicOf(id).filter(topic -> has(right, topic)).isPresent());
  }

  private boolean mayReadTopicsOf(Subscriber kept) {
    return kept.readsTopics()
        && MessageSelection.parse(kept.topics()).topics().patterns().stream()
            .allMatch(pattern -> has(Right.READ, pattern));
  }

  /**
   * The same for resuming a subscriber. A ledger can rely on stopping at a gap, so a subscriber of
   * transactions needs an operator or a token that is bound to it.
   */
  public void requireResume(StoredSubscribers subscribers, String subscriber) {
    requireRead(subscribers, subscriber);
    if (!subscribers.find(subscriber).map(Subscriber::readsTopics).orElse(true)
        && !mayResumeTransactions()) {
      throw missing(Right.OPERATE.word());
    }
  }

  /** Whether the holder may resume the subscribers of transactions that it may use. */
  public boolean mayResumeTransactions() {
    return !bindings.isEmpty() || has(Right.OPERATE);
  }

  /**
   * Throws an {@link ApiException} with MISSING_RIGHT if the token is bound to other subscribers.
   */
  public void requireSubscriber(String subscriber) {
    if (!mayUse(subscriber)) {
      throw refusal("is bound to other subscribers");
    }
  }

  /** Whether the token is bound to this subscriber, or to none. */
  public boolean mayUse(String subscriber) {
    return bindings.isEmpty() || bindings.stream().anyMatch(it -> it.matches(subscriber));
  }

  /**
   * Checks that the holder may see how far a transaction has spread. One that publishes only in
   * some topics may follow their envelopes.
   *
   * @throws ApiException with NOT_FOUND, which does not reveal whether the node has the transaction
   */
  public void requireStatus(MessageReader messages, TxId id) {
    if (!has(Right.READ) && !hasForEnvelope(Right.SUBMIT, messages, id)) {
      throw ApiException.notFound(id);
    }
  }

  /** The same for the IDs of an envelope's messages, which its readers may see too. */
  public void requireMessageIds(MessageReader messages, TxId id) {
    if (!hasForEnvelope(Right.READ, messages, id)) {
      requireStatus(messages, id);
    }
  }

  /** Returns the verdicts on a transaction, or none if the holder may not read them. */
  public List<SubscriberVerdict> readableVerdicts(Verdicts verdicts, TxId id) {
    return has(Right.READ) ? verdicts.of(id) : List.of();
  }

  /** Whether the holder may do what needs this right. */
  public boolean has(Right right) {
    return rights.contains(right) || rights.contains(Right.OPERATE);
  }

  /** Throws an {@link ApiException} with MISSING_RIGHT unless the holder has this right. */
  public void require(Right needed) {
    if (!has(needed)) {
      throw missing(needed.word());
    }
  }

  private ApiException missing(String right) {
    return refusal("lacks the right '" + right + "'");
  }

  private ApiException refusal(String reason) {
    return new ApiException(
        ErrorCode.MISSING_RIGHT,
        "the token of '%s' %s (it has: %s)".formatted(name, reason, String.join(",", words())));
  }

  /** Whether this is the token. Takes the same time for all texts of one length. */
  boolean isFor(String shown) {
    return MessageDigest.isEqual(
        shown.getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
  }

  /** Hides the secret. */
  @Override
  public String toString() {
    return "Grant[" + name + ", " + rights + "]";
  }
}
