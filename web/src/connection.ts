import { base } from './base';
import type { LiveDeliveries, LiveEvents, NodeEvent, Now, Peer, PeersUpdate, StoredTransaction } from './api';

/** Messages of the live stream, from the worker or a direct connection. */
export type Message =
  | { event: 'now'; data: Now }
  | { event: 'peers'; data: PeersUpdate }
  | { event: 'deliveries'; data: LiveDeliveries }
  | { event: 'events'; data: LiveEvents }
  | { event: 'link'; data: LinkState };

export type LinkState = 'connecting' | 'live' | 'late' | 'signed-out';

/** Most deliveries and events that are kept; the node sends no more. */
export const MOST_ROWS = 200;

/** Time after which the stream of hidden pages is closed. It opens again when a page becomes visible. */
export const UNSEEN_MILLIS = 30_000;

/** Time without data after which the stream counts as broken; the node sends at least every ten seconds. */
const SILENCE_MILLIS = 25_000;
const PAUSES_MILLIS = [500, 1_000, 2_000, 5_000, 10_000];

/** Collects the received state for pages that are opened later. */
export class Heard {
  private now: Now | undefined;
  private readonly peers = new Map<string, Peer>();
  private total = 0;
  private failureThreshold = 0;
  private absent: Peer[] = [];
  private rows: StoredTransaction[] = [];
  private events: NodeEvent[] = [];

  take(message: Message): void {
    switch (message.event) {
      case 'now':
        this.now = message.data;
        return;
      case 'peers':
        applyPeers(this.peers, message.data);
        this.total = message.data.total;
        this.failureThreshold = message.data.failureThreshold;
        this.absent = message.data.absent ?? [];
        return;
      case 'deliveries':
        this.rows = append(this.rows, message.data.rows);
        return;
      case 'events':
        this.events = append(this.events, message.data.events);
        return;
      case 'link':
        return;
    }
  }

  /** Sends the collected state in as few messages as possible. */
  tell(to: (message: Message) => void): void {
    if (!this.now) {
      return;
    }
    to({ event: 'now', data: this.now });
    to({
      event: 'peers',
      data: {
        full: true,
        total: this.total,
        failureThreshold: this.failureThreshold,
        changed: [...this.peers.values()],
        removed: [],
        absent: this.absent,
      },
    });
    to({ event: 'deliveries', data: { rows: this.rows } });
    to({ event: 'events', data: { events: this.events } });
  }
}

/** Applies an update to a table of peers. */
export function applyPeers(table: Map<string, Peer>, update: PeersUpdate): void {
  if (update.full) {
    table.clear();
  }
  update.removed.forEach((id) => table.delete(id));
  update.changed.forEach((peer) => table.set(peer.id, peer));
}

/** Appends rows and keeps the newest. Skips rows that the node repeats after a reconnection. */
export function append<R extends { sequence: number }>(rows: R[], more: R[]): R[] {
  const last = rows.at(-1)?.sequence ?? 0;
  return [...rows, ...more.filter((row) => row.sequence > last)].slice(-MOST_ROWS);
}

/**
 * The node's live stream. Reconnects after failures with growing pauses. Uses fetch,
 * because EventSource cannot send the session's key.
 */
export class Connection {
  private stopping: AbortController | undefined;
  private failures = 0;

  constructor(
    private readonly key: string,
    private readonly hear: (message: Message) => void,
  ) {}

  start(): void {
    if (!this.stopping) {
      this.stopping = new AbortController();
      void this.run(this.stopping.signal);
    }
  }

  stop(): void {
    this.stopping?.abort();
    this.stopping = undefined;
  }

  private async run(stopped: AbortSignal): Promise<void> {
    while (!stopped.aborted) {
      this.hear({ event: 'link', data: 'connecting' });
      const status = await this.readOnce(stopped);
      if (stopped.aborted) {
        return;
      }
      if (status === 401 || status === 403) {
        this.hear({ event: 'link', data: 'signed-out' });
        this.stopping = undefined;
        return;
      }
      this.hear({ event: 'link', data: 'late' });
      const pause = PAUSES_MILLIS[Math.min(this.failures++, PAUSES_MILLIS.length - 1)];
      await new Promise((done) => setTimeout(done, pause));
    }
  }

  /** Reads the stream to its end. Returns the status of a refusal, otherwise 0. */
  private async readOnce(stopped: AbortSignal): Promise<number> {
    const silent = new AbortController();
    let alarm = setTimeout(() => silent.abort(), SILENCE_MILLIS);
    try {
      const answer = await fetch(`${base}/api/v1/live`, {
        headers: { 'X-Session-Key': this.key },
        signal: AbortSignal.any([stopped, silent.signal]),
        cache: 'no-store',
      });
      if (!answer.ok || !answer.body) {
        return answer.status;
      }
      const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
      let text = '';
      for (;;) {
        const { value, done } = await reader.read();
        if (done) {
          return 0;
        }
        this.failures = 0;
        clearTimeout(alarm);
        alarm = setTimeout(() => silent.abort(), SILENCE_MILLIS);
        text = this.takeEvents(text + value);
      }
    } catch {
      return 0;
    } finally {
      clearTimeout(alarm);
    }
  }

  /** Handles all complete events and returns the rest of the text. */
  private takeEvents(text: string): string {
    const events = text.split('\n\n');
    const rest = events.pop() ?? '';
    for (const event of events) {
      const name = /^event: (.*)$/m.exec(event)?.[1];
      const data = /^data: (.*)$/m.exec(event)?.[1];
      if (name && data) {
        this.hear({ event: 'link', data: 'live' });
        this.hear({ event: name, data: JSON.parse(data) } as Message);
      }
    }
    return rest;
  }
}
