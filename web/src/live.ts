import { batch, computed, effect, signal } from '@preact/signals';
import { base } from './base';
import { append, applyPeers, Connection, type LinkState, type Message, UNSEEN_MILLIS } from './connection';
import { learnNames } from './directory';
import type { Word } from './live.worker';
import { api, key, sessionEnded } from './session';
import type { History, NodeEvent, Now, Peer, StoredTransaction } from './api';

/** Latest state of the node. */
export const now = signal<Now | undefined>(undefined);
export const link = signal<LinkState>('connecting');
export const peers = signal<{ rows: Map<string, Peer>; absent: Peer[]; total: number; failureThreshold: number }>({
  rows: new Map(),
  absent: [],
  total: 0,
  failureThreshold: 3,
});
/** Peers in the table, followed by those that left it. */
export const everyPeer = computed<Map<string, Peer>>(() => {
  const { rows, absent } = peers.value;
  // The table is changed in place, so only a copy notifies the readers.
  return new Map([...rows, ...absent.filter((one) => !rows.has(one.id)).map((one) => [one.id, one] as const)]);
});

export const deliveries = signal<StoredTransaction[]>([]);
export const events = signal<NodeEvent[]>([]);

/** Ticks once a second while the page is visible, to update ages. */
export const tick = signal(0);

/** Time of the last update, by the monotonic clock and by the wall clock. */
let heardAt = performance.now();
let heardTime = Date.now();

/** Time since which the page has been visible. Older data may be outdated without a fault of the node. */
let lookedAt = performance.now();

/** Whether the page paused its updates after being hidden for long. */
export const resting = signal(false);

/** The node's clock, so that ages are right even if the browser's clock is wrong. */
export const nodeTime = computed(() => {
  tick.value;
  return (now.value?.at ?? Date.now()) + (now.value ? performance.now() - heardAt : 0);
});

/** Seconds since the last update. */
export const age = computed(() => {
  tick.value;
  now.value;
  return Math.max(0, Math.round((performance.now() - heardAt) / 1_000));
});

/** Time without an update after which the page reports a silent node. A healthy node sends one every second. */
const SILENT_MILLIS = 5_000;

/**
 * Outdated data on the page. `since` is its time by the wall clock, or 0 if none ever arrived. A node may
 * answer while its core does not; then only the verdict is current.
 */
export interface Old {
  since: number;
  answers: boolean;
}

export const old = computed<Old | undefined>(() => {
  tick.value;
  const moment = now.value;
  if (performance.now() - Math.max(heardAt, lookedAt) >= SILENT_MILLIS) {
    return { since: moment ? heardTime : 0, answers: false };
  }
  const behind = moment ? moment.at - (moment.statusAt ?? moment.at) : 0;
  return behind >= SILENT_MILLIS ? { since: heardTime - behind, answers: true } : undefined;
});

function hear(message: Message): void {
  batch(() => {
    switch (message.event) {
      case 'now':
        heardAt = performance.now();
        heardTime = Date.now();
        now.value = message.data;
        sample(message.data);
        return;
      case 'peers': {
        const rows = peers.value.rows;
        applyPeers(rows, message.data);
        learnNames(message.data.changed.map(({ id, name = '', nameCertified = false, displayName }) => ({ id, name, displayName, certified: nameCertified })));
        peers.value = { rows, absent: message.data.absent ?? [], total: message.data.total, failureThreshold: message.data.failureThreshold };
        return;
      }
      case 'deliveries':
        deliveries.value = append(deliveries.value, message.data.rows);
        return;
      case 'events':
        events.value = append(events.value, message.data.events);
        return;
      case 'link':
        link.value = message.data;
        if (message.data === 'signed-out') {
          sessionEnded(key.peek());
        }
        return;
    }
  });
}

/** Connects through the worker that all tabs share, or directly if the browser has no shared workers. */
function connect(sessionKey: string): () => void {
  if (typeof SharedWorker === 'undefined') {
    const connection = new Connection(sessionKey, hear);
    connection.start();
    return () => connection.stop();
  }
  const worker = new SharedWorker(`${base}/admin/live.js`, { type: 'module', name: 'sorcha-peer' });
  const say = (word: Word) => worker.port.postMessage(word);
  worker.port.onmessage = (event: MessageEvent<Message>) => hear(event.data);
  const seen = () => say({ visible: !document.hidden });
  const gone = () => say({ bye: true });
  // A page restored from the browser's back/forward cache must register again.
  const back = (event: PageTransitionEvent) => event.persisted && say({ key: sessionKey });
  document.addEventListener('visibilitychange', seen);
  addEventListener('pagehide', gone);
  addEventListener('pageshow', back);
  say({ key: sessionKey });
  return () => {
    gone();
    document.removeEventListener('visibilitychange', seen);
    removeEventListener('pagehide', gone);
    removeEventListener('pageshow', back);
    worker.port.close();
  };
}

/** Keeps a live stream open during a session. */
export function follow(): void {
  let rest: ReturnType<typeof setTimeout> | undefined;
  document.addEventListener('visibilitychange', () => {
    clearTimeout(rest);
    if (document.hidden) {
      rest = setTimeout(() => (resting.value = true), UNSEEN_MILLIS);
    } else {
      lookedAt = performance.now();
      resting.value = false;
    }
  });
  effect(() => {
    if (key.value) {
      lookedAt = performance.now();
      void loadHistory();
      return connect(key.value);
    }
    now.value = undefined;
    return undefined;
  });
  setInterval(() => {
    if (!document.hidden) {
      tick.value++;
    }
  }, 1_000);
}

/** Columns of samples, oldest first. Each new sample replaces the whole object. */
export const seconds = signal<History>(empty());
export const minutes = signal<History>(empty());

const MOST_SECONDS = 600;
const MOST_MINUTES = 1_440;

function empty(): History {
  return { at: [], sentBytes: [], receivedBytes: [], submitted: [], received: [], reachable: [], outbox: [] };
}

async function loadHistory(): Promise<void> {
  try {
    const [bySecond, byMinute] = await Promise.all([
      api('GET', 'history?step=second'),
      api('GET', 'history?step=minute'),
    ]);
    seconds.value = bySecond;
    minutes.value = byMinute;
  } catch {
    // Charts then start empty, and the header reports that the node does not answer.
  }
}

function sample(moment: Now): void {
  seconds.value = added(seconds.value, moment, MOST_SECONDS);
  if (Math.floor(moment.at / 60_000) !== Math.floor((minutes.value.at.at(-1) ?? 0) / 60_000)) {
    minutes.value = added(minutes.value, moment, MOST_MINUTES);
  }
}

/** Keeps the last sample of each interval and omits the incomplete interval. */
export function thinned(columns: History, everyMillis: number): History {
  const span = (at: number) => Math.floor(at / everyMillis);
  const last = (i: number) => span(columns.at[i + 1] ?? columns.at[i] ?? 0) !== span(columns.at[i] ?? 0);
  const kept = columns.at.map((_, i) => i).filter(last);
  const of = (column: number[]) => kept.map((i) => column[i] ?? 0);
  return {
    at: of(columns.at),
    sentBytes: of(columns.sentBytes),
    receivedBytes: of(columns.receivedBytes),
    submitted: of(columns.submitted),
    received: of(columns.received),
    reachable: of(columns.reachable),
    outbox: of(columns.outbox),
  };
}

function added(columns: History, moment: Now, most: number): History {
  // A newly opened page gets an early update, which would distort the rates.
  if ((columns.at.at(-1) ?? 0) + 500 > moment.at) {
    return columns;
  }
  const flow = moment.flow;
  const one = (column: number[], value: number) => [...column, value].slice(-most);
  return {
    at: one(columns.at, moment.at),
    sentBytes: one(columns.sentBytes, flow.sentBytes),
    receivedBytes: one(columns.receivedBytes, flow.receivedBytes),
    submitted: one(columns.submitted, flow.submitted),
    received: one(columns.received, flow.received),
    reachable: one(columns.reachable, moment.status.peersReachable),
    outbox: one(columns.outbox, moment.status.outbox),
  };
}
