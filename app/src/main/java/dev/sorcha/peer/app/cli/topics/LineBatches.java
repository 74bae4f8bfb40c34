package dev.sorcha.peer.app.cli.topics;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.app.input.TransactionLines;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reads lines in batches: those that have already arrived, or that arrive within a linger time. */
final class LineBatches {

  /** With the lines that the reader has buffered, this stays below the API's limit of 1 MiB. */
  private static final int MAX_FIRST_LINE_BYTES = 512 << 10;

  /** A larger batch would save less than half a percent. */
  private static final int MAX_GATHERED_BYTES = 64 << 10;

  record Line(long number, ByteString bytes, Instant readAt) {}

  private final TransactionLines reader;
  private final Duration linger;

  /** A read whose outcome belongs to the next batch. Nothing else may use the reader meanwhile. */
  private @Nullable FutureTask<Optional<Line>> pending;

  /** The latest read that had to wait for input. */
  private @Nullable FutureTask<Optional<Line>> blocking;

  private boolean isStopped;

  LineBatches(TransactionLines reader, Duration linger) {
    this.reader = reader;
    this.linger = linger;
  }

  /** Waits for the next batch, which is empty at the end of the input. */
  List<Line> next(int maxLines) throws IOException, InterruptedException {
    Optional<Line> first =
        linger.isZero() ? read() : outcomeOf(pending == null ? beginRead() : pending);
    if (first.isEmpty()) {
      return List.of();
    }
    pending = null;
    return linger.isZero() ? withBuffered(first.get(), maxLines) : gather(first.get(), maxLines);
  }

  /** Ends a lingering input after the lines that are in memory. Any thread may call this. */
  synchronized void stop() {
    isStopped = true;
    if (blocking != null) {
      blocking.cancel(false);
    }
  }

  synchronized boolean isStopped() {
    return isStopped;
  }

  private List<Line> withBuffered(Line first, int maxLines) throws IOException {
    List<Line> batch = new ArrayList<>(List.of(first));
    while (batch.size() < maxLines
        && first.bytes().size() <= MAX_FIRST_LINE_BYTES
        && reader.isNextBuffered()) {
      batch.add(read().orElseThrow());
    }
    return batch;
  }

  private List<Line> gather(Line first, int maxLines) throws InterruptedException {
    List<Line> batch = new ArrayList<>(List.of(first));
    long deadlineNanos = System.nanoTime() + linger.toNanos();
    int room = MAX_GATHERED_BYTES - first.bytes().size();
    while (batch.size() < maxLines && room > 0) {
      Optional<Line> next = peek(deadlineNanos);
      if (next.isEmpty() || next.get().bytes().size() > room) {
        break;
      }
      pending = null;
      batch.add(next.get());
      room -= next.get().bytes().size();
    }
    return batch;
  }

  /** Begins a read, and returns its line if that comes in time. A failure waits for its turn. */
  private Optional<Line> peek(long deadlineNanos) throws InterruptedException {
    try {
      return beginRead().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException | CancellationException _) {
      return Optional.empty();
    }
  }

  private synchronized FutureTask<Optional<Line>> beginRead() {
    FutureTask<Optional<Line>> read = new FutureTask<>(this::read);
    pending = read;
    if (reader.isNextBuffered()) {
      read.run();
    } else if (isStopped) {
      read.cancel(false);
    } else {
      blocking = read;
      Thread.ofPlatform().daemon().name("lines").start(read);
    }
    return read;
  }

  private static Optional<Line> outcomeOf(FutureTask<Optional<Line>> read)
      throws IOException, InterruptedException {
    try {
      return read.get();
    } catch (CancellationException _) {
      return Optional.empty();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof IOException unreadable) {
        throw unreadable;
      }
      throw new IllegalStateException(failed);
    }
  }

  private Optional<Line> read() throws IOException {
    return reader
        .next()
        .map(bytes -> new Line(reader.lineNumber(), ByteString.copyFrom(bytes), Instant.now()));
  }
}
