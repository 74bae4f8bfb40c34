package dev.sorcha.peer.base.config;

import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Raises the default limits for the bytes of peers, the length of the outbox and the retention, on
 * a node that accepts only trusted peers: members of its private network, peers on its allow list,
 * or peers with a certificate of a trusted authority.
 */
public final class TrustedPeerLimits {

  private static final int FACTOR = 64;
  private static final long BYTES = FACTOR * LimitsConfig.DEFAULT.bytes();

  /** A site may be away for a week. */
  private static final Duration RETENTION_AGE = Duration.ofDays(7);

  private static final long MIN_SIZE = 1L << 30;
  private static final long MAX_SIZE = 20L << 30;

  private TrustedPeerLimits() {}

  /**
   * Returns the settings that are in force. A limit that the operator has set stays as it is.
   *
   * @param closed whether the node accepts only trusted peers
   */
  public static NodeSettings apply(NodeSettings settings, boolean closed) {
    if (!closed) {
      return settings;
    }
    // Settings that a program has built have no origins, so a changed value also counts as set.
    return settings.with(changes -> {
      if (settings.limits().bytes() == LimitsConfig.DEFAULT.bytes()
          && isDefault(settings, Keys.LIMIT_BYTES)) {
        changes.limits = settings.limits().withBytes(BYTES);
        changes.origins = withDefault(changes.origins, Keys.LIMIT_BYTES, BYTES / 1_000_000 + "MB");
      }
      if (settings.outbox().maxEntries() == OutboxConfig.DEFAULT.maxEntries()
          && isDefault(settings, Keys.MAX_QUEUE_SIZE)) {
        changes.outbox = settings.outbox().withMaxEntries(OutboxConfig.ANY_NUMBER);
        changes.origins = withDefault(changes.origins, Keys.MAX_QUEUE_SIZE, "");
      }
      if (settings.cacheTtl().equals(Keys.DEFAULT.cacheTtl())
          && isDefault(settings, Keys.CACHE_TTL)) {
        changes.cacheTtl = RETENTION_AGE;
        changes.origins = withDefault(changes.origins, Keys.CACHE_TTL, "7d");
      }
      if (hasDefaultSize(settings.retention())) {
        long size =
            Math.clamp(((diskBytes(settings.queueFile()) / 10) >> 20) << 20, MIN_SIZE, MAX_SIZE);
        changes.retention = settings.retention().withSizeBytes(size);
        changes.origins = withDefault(changes.origins, Keys.RETENTION_SIZE, (size >> 20) + "MiB");
      }
    });
  }

  private static boolean hasDefaultSize(RetentionSettings retention) {
    return retention.equals(
        RetentionSettings.DEFAULT
            .withArchive(retention.archive())
            .withHistory(retention.history())
            .withOwnAge(retention.ownAge()));
  }

  /** The size of the disk that a file is or will be on; 0 if that is unknown. */
  private static long diskBytes(Path file) {
    for (Path path = file.toAbsolutePath(); path != null; path = path.getParent()) {
      if (Files.exists(path)) {
        return path.toFile().getTotalSpace();
      }
    }
    return 0;
  }

  private static boolean isDefault(NodeSettings settings, Key<?> key) {
    return settings.origins().stream()
        .noneMatch(it -> it.key().equals(key.path()) && !it.origin().equals("default"));
  }

  private static List<Setting> withDefault(List<Setting> origins, Key<?> key, String value) {
    return origins.stream()
        .map(it ->
            it.key().equals(key.path()) ? new Setting(it.key(), value, it.origin(), value) : it)
        .toList();
  }
}
