package dev.sorcha.peer.api.service.publishing;

import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.core.boundary.Frame;
import java.util.function.Supplier;

/** The submissions that arrive through one API, within its limits on memory and staging files. */
public final class Uploads {

  /**
   * The limit on an application's concurrent large submissions, which take 512 KiB of memory each.
   */
  public static final int MAX_LARGE = 4;

  private static final int RESERVED_LARGE = 2;

  private final Submitter submitter;
  private final int maxBytes;
  private final BodyQuota quota;
  private final SharedBudget largeSlots = new SharedBudget(MAX_LARGE, RESERVED_LARGE);

  public Uploads(Submitter submitter, BodyMemory memory) {
    this.submitter = submitter;
    this.maxBytes = memory.maxBodyBytes();
    this.quota = new BodyQuota(memory);
  }

  /** Returns the size of the largest transaction that the node accepts. */
  public int maxBytes() {
    return maxBytes;
  }

  /** Returns this API's share of the memory for bodies. */
  public BodyQuota quota() {
    return quota;
  }

  /** Returns the number of large bodies that are being submitted. */
  public int largeCount() {
    return (int) largeSlots.held();
  }

  /**
   * Starts a submission that arrives in parts. The caller closes it.
   *
   * @param expectedBytes the announced size, or 0 or less if it is unknown
   */
  public Upload open(long expectedBytes, SubmissionSource source) {
    return new Upload(
        submitter, largeSlots.lease(source.application()), quota, maxBytes, expectedBytes, source);
  }

  /**
   * Starts a submission that is in memory, without blocking. A body above 1 MiB is written to disk
   * only when its result is requested.
   *
   * @param bytes an array to which no other code has a reference
   * @return blocks until the submission is accepted and the wait for its copies is over
   */
  public Supplier<SubmitResult> start(byte[] bytes, SubmissionSource source, CopyWait wait) {
    if (bytes.length <= Frame.MAX_WHOLE) {
      return submitter.start(bytes, source, wait, () -> {});
    }
    return () -> {
      try (Upload upload = open(bytes.length, source)) {
        upload.add(bytes, bytes.length);
        return upload.finish(wait);
      }
    };
  }
}
