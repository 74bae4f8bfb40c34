import { PeerError } from "./errors.js";

/** How many nodes must have a transaction on disk before a call returns. */
export class Wait {
  private constructor(
    readonly copies: number,
    readonly seconds: number,
    readonly isStrict = false,
  ) {}

  /** Waits for custody: three nodes, or two if there is no third. `seconds` is at most 20. */
  static custody({ seconds = 20 }: { seconds?: number } = {}): Wait {
    return new Wait(3, seconds);
  }

  /** Waits for 2 or 3 nodes, including the one that is asked, and never settles for fewer. `seconds` is at most 20. */
  static copies(copies: number, { seconds = 20 }: { seconds?: number } = {}): Wait {
    return new Wait(copies, seconds, true);
  }

  /** Returns a wait that never settles for fewer nodes, like that of `copies`. */
  strict(): Wait {
    return new Wait(this.copies, this.seconds, true);
  }
}

/** Building a query costs more than queuing an item, and most callers use one wait for all. */
const queries = new WeakMap<Wait, string>();

/** Checks a wait, because a transaction may be stored before the node sees its wait. */
export function waitQuery(wait: Wait | undefined): string {
  if (wait === undefined) {
    return "";
  }
  if (!(wait instanceof Wait)) {
    throw new TypeError("wait (expected: Wait.custody() or Wait.copies(n))");
  }
  let query = queries.get(wait);
  if (query === undefined) {
    const kind = wait.isStrict ? `strict&copies=${checked("copies", wait.copies, 2, 3)}` : "custody";
    query = `?wait=${kind}&seconds=${checked("seconds", wait.seconds, 0, 20)}`;
    queries.set(wait, query);
  }
  return query;
}

function checked(name: string, value: number, min: number, max: number): number {
  if (!/^\d+$/.test(String(value)) || value < min || value > max) {
    throw PeerError.of({ code: "BAD_PARAMETER", detail: `${name}: ${value} (expected: ${min}..${max})` }, 400);
  }
  return value;
}
