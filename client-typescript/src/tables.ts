import { PeerError } from "./errors.js";
import type { Origin } from "./messages.js";

/** Text if its bytes are UTF-8, and otherwise the bytes. `Buffer.from(value)` returns them in both cases. */
export type Value = string | Uint8Array;

/** How good a node's copy of a table is. */
export interface TableState {
  readonly topic: string;
  readonly origin: Origin;
  readonly version: number;
  /** Whether the origin once had exactly these values. If not, keys may be missing, outdated or deleted. */
  readonly complete: boolean;
  /** When the origin last changed or repeated it, in Unix milliseconds by its clock. Even a complete table can be old. */
  readonly confirmedAt: number;
}

/** A copy of one origin's table. */
export interface ValueTable extends TableState {
  /** This is a map because the origin chooses the keys, and one such as `__proto__` would disturb an object. */
  readonly values: ReadonlyMap<string, Value>;
}

/** One value of a table. */
export interface ValueEntry extends TableState {
  /** Undefined if the table lacks the key, which proves nothing unless the table is complete. */
  readonly value: Value | undefined;
}

/** What a write has done. If the client had to repeat the request, the counts are those of the last attempt. */
export interface ValuesReceipt {
  readonly version: number;
  readonly added: number;
  readonly changed: number;
  readonly deleted: number;
  /** How many keys the table has afterwards. */
  readonly keys: number;
  /** False after a dry run, and after an update that has changed nothing. */
  readonly published: boolean;
}

interface TableJson extends TableState {
  readonly etag: string;
  readonly values: Record<string, string | { data: string }>;
}

export function parseTable(document: unknown): { table: ValueTable; etag: string } {
  try {
    const { topic, origin, version, complete, confirmedAt, etag, values: members } = document as TableJson;
    if (typeof etag !== "string" || typeof complete !== "boolean") {
      throw new TypeError("etag or complete is missing");
    }
    const values = new Map<string, Value>();
    for (const [key, value] of Object.entries(members)) {
      values.set(key, typeof value === "string" ? value : Buffer.from(value.data, "base64"));
    }
    return { table: { topic, origin, version, complete, confirmedAt, values }, etag };
  } catch (cause) {
    throw new PeerError("HTTP_502", 502, "HTTP_502: the response does not describe a table", undefined, { cause });
  }
}

export function parseReceipt(document: unknown): ValuesReceipt {
  const { version, added, changed, deleted, keys, published } = (document ?? {}) as ValuesReceipt;
  if (typeof published !== "boolean") {
    throw PeerError.of({ detail: "the response has no receipt" }, 502);
  }
  return { version, added, changed, deleted, keys, published };
}
