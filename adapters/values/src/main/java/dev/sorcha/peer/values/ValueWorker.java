package dev.sorcha.peer.values;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the follower, the resumer and the writer their turns, and begins again after an error. */
final class ValueWorker implements Worker {

  private static final Logger log = LoggerFactory.getLogger(ValueWorker.class);

  /** A replay can take seconds, so a lasting failure must not repeat it all the time. */
  private static final Duration MIN_RETRY_DELAY = Duration.ofSeconds(1);

  private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);

  private final Topics topics;
  private final TopicContext context;
  private final TopicFilter patterns;
  private final MessageSource source;
  private final ValueFile file;
  private final ValueWriter writer;
  private final ValueResumer resumer;
  private final ValueStatus status;
  private final TableSurvey survey;
  private volatile CompletableFuture<Void> started = new CompletableFuture<>();
  private @Nullable ValueFollower follower;
  private long retryDelay;
  private long retryAt;
  private boolean isRegaining;
  private volatile boolean isStopping;

  ValueWorker(
      Topics topics,
      TopicFilter patterns,
      MessageSource source,
      ValueFile file,
      ValueWriter writer,
      ValueResumer resumer,
      ValueStatus status) {
    this.topics = topics;
    this.context = topics.context();
    this.patterns = patterns;
    this.source = source;
    this.file = file;
    this.writer = writer;
    this.resumer = resumer;
    this.status = status;
    this.survey = new TableSurvey(context, file, status);
    this.retryAt = context.nanos().getAsLong();
  }

  @Override
  public long turn() {
    long now = context.nanos().getAsLong();
    try {
      if (isStopping) {
        if (follower != null && follower.hasUnsaved()) {
          follower.commit();
        }
        return end();
      }
      if (retryAt - now > 0) {
        writer.fail(status.facts().problem());
        return isRegaining ? regain() : retryAt - now;
      }
      isRegaining = false;
      return topics.isOpen() ? work(open()) : MAX_RETRY_DELAY.toNanos();
    } catch (StoreException | IOException | RuntimeException failure) {
      return isStopping ? end() : onFailure(failure);
    }
  }

  private ValueFollower open() throws StoreException, IOException {
    if (follower == null || file.hasFailed()) {
      follower = null;
      // The tables go back to their last commit, or to nothing, until the replay ends.
      holdReaders();
      if (file.reopen()) {
        log.warn("{} is damaged; the node rebuilds it from the stored messages", ValueFile.NAME);
      }
      status.onChanged();
      status.onOwnTableChanged();
      follower =
          new ValueFollower(context, topics.index().resultNow(), patterns, source, file, status);
    }
    return follower;
  }

  /** A few changes fit into memory, so readers keep their values even if the disk is full. */
  private long regain() throws StoreException, IOException {
    boolean isIndexed = topics.caughtUp().isDone();
    if (open().regain()) {
      if (isIndexed) {
        file.onReplayed();
      }
      isRegaining = false;
      status.publish(Optional.empty());
      started.complete(null);
    }
    return 0;
  }

  private long work(ValueFollower current) throws StoreException {
    // In this order, the follower's end covers all that the log had at the start.
    boolean isIndexed = topics.caughtUp().isDone();
    boolean hasResults = resumer.hasResults();
    boolean isAtEnd = current.advance();
    long pause = isAtEnd ? Long.MAX_VALUE : 0;
    if (isAtEnd && isIndexed) {
      List<String> paused = status.hasOwnChanged() ? paused() : status.facts().paused();
      pause = resumer.work(current, paused, hasResults);
      pause = Math.min(pause, writer.work(current, paused));
      pause = Math.min(pause, survey.work());
    }
    if (isAtEnd && status.isFailing()) {
      // Only a commit shows that the failure is over.
      current.commit();
    }
    status.publish(status.hasOwnChanged() ? Optional.of(paused()) : Optional.empty());
    if (isAtEnd && isIndexed) {
      file.onReplayed();
      started.complete(null);
    }
    return Math.clamp(current.untilCommit(), 0, pause);
  }

  private List<String> paused() throws StoreException {
    return file.query(rows -> rows.tablesOf(context.ownId())).stream()
        .filter(table -> patterns.matches(table.id().topic()))
        .filter(table ->
            ValueRule.roleOf(table, context.ownId(), context.signer().id())
                == ValueRule.Role.PAUSED)
        .map(table -> table.id().topic())
        .toList();
  }

  private long onFailure(Exception failure) {
    // Readers wait until it is clear whether they can have their tables back.
    holdReaders();
    file.abandon();
    isRegaining = !isRegaining && file.needsReplay();
    if (status.onFailure(Errors.messageOf(failure))) {
      log.error("cannot update the tables of values; the node retries", failure);
      retryDelay = 0;
    }
    status.publish(Optional.empty());
    writer.fail(Errors.messageOf(failure));
    if (!isRegaining) {
      started.complete(null);
    }
    long now = context.nanos().getAsLong();
    if (retryAt - now <= 0) {
      retryDelay = Math.clamp(2 * retryDelay, MIN_RETRY_DELAY.toNanos(), MAX_RETRY_DELAY.toNanos());
      retryAt = now + retryDelay;
    }
    return isRegaining ? 0 : retryAt - now;
  }

  private void holdReaders() {
    if (started.isDone()) {
      started = new CompletableFuture<>();
    }
  }

  private long end() {
    file.close();
    writer.stop();
    started.complete(null);
    return OVER;
  }

  CompletableFuture<Void> started() {
    return started;
  }

  void stop() {
    isStopping = true;
  }
}
