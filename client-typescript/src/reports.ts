// What the node reports about transactions, topics, subscribers and itself. Times are Unix milliseconds.

import type { Gap } from "./gap.js";
import type { Origin } from "./messages.js";

export interface Verdict {
  readonly subscriber: string;
  readonly accepted: boolean;
  readonly reason: string;
  readonly at: number;
}

export interface TransactionStatus {
  readonly hash: string;
  /** Whether a verified copy is on this node's disk. */
  readonly held: boolean;
  readonly inOutbox: boolean;
  /** `queued`, `offered`, `confirming`, `in-custody`, `dead`, `discarded` or `not-ours`. */
  readonly stage: string;
  /** The number of peers that have stored it. */
  readonly custody: number;
  readonly attempts: number;
  /** Why the last attempt failed, or why it is a dead letter. */
  readonly reason: string;
  readonly acceptedAt: number | null;
  readonly verdicts: readonly Verdict[];
}

/** A submission that no peer took. */
export interface DeadLetter {
  readonly hash: string;
  readonly sequence: number;
  readonly size: number;
  readonly reason: string;
  readonly attempts: number;
  readonly acceptedAt: number;
  readonly firstAttempt: number;
  readonly lastAttempt: number;
  /** How often it was moved back to the outbox. */
  readonly retried: number;
}

/** Selects dead letters by hash, by a text in their reason, or all of them. */
export type DeadLetterSelection = { hashes: readonly string[] } | { reason: string } | { all: true };

export interface SubscriberStatus {
  readonly name: string;
  /** The cursor. */
  readonly acknowledged: number;
  /** The number of transactions that it has not acknowledged, whether sent or not. */
  readonly behind: number;
  /** The number of those that its streams hold. */
  readonly unacknowledged: number;
  readonly streaming: boolean;
  /** The number of streams that share it. */
  readonly workers: number;
  readonly suspended: boolean;
  readonly createdAt: number;
  readonly lastSeen: number;
  /** The patterns of a subscriber of messages; empty if it reads transactions. */
  readonly topics?: readonly string[];
  /** The number of rejected messages that the node keeps for it. */
  readonly rejected?: number;
  /** The number of further rejections, which the node has only counted. */
  readonly rejectedWithoutCopy?: number;
  /** The number of messages that it did not get because they had expired. */
  readonly expired?: number;
  /** Where the node may lack messages after its cursor. */
  readonly pendingGap?: Gap;
}

/** What a subscriber had left when it was removed. */
export interface RemovedSubscriber {
  readonly name: string;
  /** Its cursor. A new subscriber that starts after it gets the waiting items. */
  readonly acknowledged?: number;
  /** The number of items that it had not acknowledged. */
  readonly behind?: number;
  /** The number of rejected items that were discarded with it. */
  readonly rejected?: number;
}

/** What the node keeps of a topic. */
export interface TopicStatistics {
  readonly name: string;
  readonly messages: number;
  /** The size of its envelopes. */
  readonly bytes: number;
  readonly lastAt: number;
  readonly origins: readonly Origin[];
  /** The messages of keys that were never allowed to publish them, which the other figures leave out. */
  readonly fromStrangers: number;
}

export interface Finding {
  readonly code: string;
  /** `info`, `warning` or `critical`. */
  readonly severity: string;
  readonly title: string;
  readonly cause: string;
  readonly remedy: string;
  readonly since: number;
}

export interface Health {
  /** `healthy`, `connecting`, `degraded` or `unhealthy`. */
  readonly verdict: string;
  readonly summary: string;
  readonly findings: readonly Finding[];
}

/** Some topics, ordered by name. */
export interface TopicPage {
  readonly topics: TopicStatistics[];
  /** The name after which the following page begins; undefined for the last page. */
  readonly next: string | undefined;
}
