import type { IncomingMessage } from "node:http";
import { PeerError } from "./errors.js";
import type { Gap } from "./gap.js";

/** A transaction in the node's order. */
export interface Delivery {
  /** Cursor of the next deliveries. It rises, may skip numbers, and belongs to one data folder. */
  readonly sequence: number;
  /** SHA-256 of the bytes, in hex. */
  readonly hash: string;
  /** Null if the node had to delete them while the subscriber was suspended, and no linked peer has them. */
  readonly bytes: Uint8Array | null;
  /** Only on the first delivery after a gap. */
  readonly gap?: Gap;
}

const HASH_AT = 8;
const LENGTH_AT = 40;
const BYTES_AT = 44;

/** Reads the node's binary form of deliveries. */
export function parsePage(page: Buffer): Delivery[] {
  const found: Delivery[] = [];
  for (let at = 0; at < page.length; ) {
    const length = page.readInt32BE(at + LENGTH_AT);
    const end = at + BYTES_AT + Math.max(0, length);
    found.push({
      sequence: Number(page.readBigInt64BE(at)),
      hash: page.toString("hex", at + HASH_AT, at + LENGTH_AT),
      bytes: length < 0 ? null : page.subarray(at + BYTES_AT, end),
    });
    at = end;
  }
  return found;
}

/** A delivery in the event stream. */
export interface Row {
  readonly sequence: number;
  readonly hash: string;
  readonly gap?: Gap;
}

/** Returns a delivery as the first one after a gap, if there is one. */
export function afterGap(delivery: Delivery, gap: Gap | undefined): Delivery {
  return gap ? { ...delivery, gap } : delivery;
}

/** Deliveries of an event stream that wait for the application. The node sends 256 at most. */
export class EventRows {
  #rows: Row[] = [];
  #end: PeerError | undefined;
  #wake = (): void => {};

  constructor(stream: IncomingMessage) {
    let text = "";
    let event = "";
    stream.setEncoding("utf8");
    stream.on("data", (part: string) => {
      const lines = (text + part).split("\n");
      text = lines.pop() ?? "";
      for (const line of lines) {
        if (line.startsWith("event: ")) {
          event = line.slice(7);
        } else if (line.startsWith("data: ") && event === "transaction") {
          this.#rows.push(JSON.parse(line.slice(6)) as Row);
        } else if (line.startsWith("data: ")) {
          // The reason for the end.
          this.#end ??= PeerError.parse(500, line.slice(6));
        }
      }
      this.#wake();
    });
    const ended = (failure?: Error): void => {
      this.#end ??= PeerError.silence("the stream of deliveries ended", failure ?? "the node closed it");
      this.#wake();
    };
    stream.on("error", ended);
    stream.on("close", () => ended());
  }

  /** Waits for deliveries and returns all that have come, or throws the reason of the stream's end. */
  async next(): Promise<Row[]> {
    while (this.#rows.length === 0) {
      if (this.#end) {
        throw this.#end;
      }
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    return this.#rows.splice(0);
  }
}
