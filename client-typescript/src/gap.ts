import { warn } from "./log.js";

/** A place in the node's order where transactions are missing, or may be. */
export interface Gap {
  /** The last sequence before the gap. */
  readonly after: number;
  /** The last sequence of the gap, and the cursor with which to continue. */
  readonly through: number;
  /** `pruned`, `damaged` or `lost` if transactions are missing; `restored`, `absent` or `too_large` if they may be. */
  readonly cause: string;
}

/** Returns the gap that a JSON value describes, or undefined for any other value. */
export function gapOf(json: unknown): Gap | undefined {
  const { after, through, cause } = (json ?? {}) as Partial<Record<keyof Gap, unknown>>;
  return typeof after === "number" && typeof through === "number" && typeof cause === "string"
    ? { after, through, cause }
    : undefined;
}

export function isSameGap(one: Gap, other: Gap | undefined): boolean {
  return one.after === other?.after && one.through === other.through && one.cause === other.cause;
}

export type GapListener = (gap: Gap) => unknown;

/** Returns a function that passes each gap of an iterator to its listener once. The default logs a warning. */
export function reportingOnce(onGap: GapListener = logGap): (gap: Gap) => Promise<void> {
  let reported: Gap | undefined;
  return async (gap) => {
    if (!isSameGap(gap, reported)) {
      await onGap(gap);
      reported = gap;
    }
  };
}

function logGap(gap: Gap): void {
  warn(`a reader passed a gap: ${JSON.stringify(gap)}`);
}
