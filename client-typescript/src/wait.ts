/** How many nodes must have a transaction on disk before a call returns. */
export class Wait {
  private constructor(
    readonly copies: number,
    readonly seconds: number,
    readonly isStrict = false,
  ) {}

  /** Waits for custody: three nodes, or all nodes of a smaller network. `seconds` is at most 20. */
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

export function waitQuery(wait: Wait | undefined): string {
  if (wait === undefined) {
    return "";
  }
  if (!(wait instanceof Wait)) {
    throw new TypeError("wait (expected: Wait.custody() or Wait.copies(n))");
  }
  const kind = wait.isStrict ? `strict&copies=${encodeURIComponent(wait.copies)}` : "custody";
  return `?wait=${kind}&seconds=${encodeURIComponent(wait.seconds)}`;
}
