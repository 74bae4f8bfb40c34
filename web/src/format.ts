/** Formats values as text. An unknown value is a dash. */

import type { Contents, Subscriber } from './api';

export const NONE = '–';

export const YEAR_MILLIS = 365 * 86_400_000;

/** Formatters are kept, because making one for each cell of a table is slow. */
const NUMBER = new Intl.NumberFormat('en');
const DATE_AND_TIME = new Intl.DateTimeFormat('en-GB', { dateStyle: 'short', timeStyle: 'medium' });

export function bytes(value: number): string {
  if (value < 1_000) {
    return `${Math.round(value)} B`;
  }
  const units = ['KB', 'MB', 'GB', 'TB'];
  let scaled = value / 1_000;
  let unit = 0;
  while (scaled >= 999.5 && unit < units.length - 1) {
    scaled /= 1_000;
    unit++;
  }
  return `${scaled < 10 ? scaled.toFixed(1) : Math.round(scaled)} ${units[unit]}`;
}

export function count(value: number): string {
  return NUMBER.format(value);
}

export function plural(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** Counts the messages and the plain transactions in some transactions, or only the transactions if their contents are unknown. */
export function amounts(contents: Contents | null, total: number): string[] {
  const { messages, transactions } = contents ?? { messages: 0, transactions: total };
  return [...(messages > 0 || transactions === 0 ? [plural(messages, 'message')] : []), ...(transactions > 0 ? [plural(transactions, 'transaction')] : [])];
}

export function amount(contents: Contents | null, total: number): string {
  return amounts(contents, total).join(' and ');
}

/** Returns the unit of a subscriber's figures. */
export function unitOf({ topics }: Subscriber): string {
  return topics.length > 0 ? 'message' : 'transaction';
}

export function rate(value: number): string {
  return value === 0 ? '0' : value < 10 ? value.toFixed(1) : count(Math.round(value));
}

export function millis(value: number | null | undefined): string {
  if (value === null || value === undefined) {
    return NONE;
  }
  if (value === 0) {
    return '0 ms';
  }
  if (value < 10) {
    return `${value.toFixed(value < 1 ? 2 : 1)} ms`;
  }
  return value < 10_000 ? `${count(Math.round(value))} ms` : span(value);
}

/** Formats a time span in one unit, or in two if the first is small. */
export function span(value: number): string {
  const s = Math.max(0, Math.round(value / 1_000));
  if (s < 60) {
    return `${s} s`;
  }
  if (s < 3_600) {
    return `${Math.floor(s / 60)} min`;
  }
  if (s < 86_400) {
    const h = Math.floor(s / 3_600);
    const m = Math.floor((s % 3_600) / 60);
    return m && h < 10 ? `${h} h ${m} min` : `${h} h`;
  }
  return plural(Math.floor(s / 86_400), 'day');
}

/** Formats a time span in its largest unit, for narrow places. */
export function brief(value: number): string {
  return span(value).replace(/ h .*/, ' h');
}

export function ago(at: number | null | undefined, time: number): string {
  if (at === null || at === undefined) {
    return 'never';
  }
  return time - at < 2_000 ? 'now' : `${span(time - at)} ago`;
}

export function until(at: number | null | undefined, time: number): string {
  if (at === null || at === undefined) {
    return NONE;
  }
  return at - time < 1_000 ? 'now' : `in ${span(at - time)}`;
}

export function clock(at: number): string {
  return new Date(at).toLocaleTimeString('en-GB');
}

/** Formats a time, with its date if it is not today, and with its year if that differs too. */
export function when(at: number, time: number): string {
  const then = new Date(at);
  if (Number.isNaN(then.getTime())) {
    return NONE;
  }
  return then.toDateString() === new Date(time).toDateString()
    ? clock(at)
    : `${then.toLocaleDateString('en-GB', { day: 'numeric', month: 'short', ...(then.getFullYear() !== new Date(time).getFullYear() && { year: 'numeric' }) })} ${clock(at).slice(0, 5)}`;
}

/** Formats a time in local time and UTC, for tooltips. An origin can sign a time that is no valid date. */
export function exact(at: number | null | undefined): string {
  return at === null || at === undefined || Number.isNaN(new Date(at).getTime())
    ? ''
    : `${DATE_AND_TIME.format(at)} local\n${new Date(at).toISOString()} UTC`;
}

export function shortId(id: string): string {
  return id.slice(0, 10);
}

const PATHS: Record<string, string> = {
  'stream out': 'stream, outbound',
  'stream in': 'stream, inbound',
  unary: 'unary gRPC calls',
  rest: 'REST over HTTP/1.1',
  polled: 'REST stream, inbound',
};

/** Names a transport. The path `rest` carries a stream if the peer is linked. */
export function path({ path: value, linked }: { path: string; linked?: boolean | undefined }): string {
  return linked && value === 'rest' ? 'REST stream, outbound' : (PATHS[value] ?? value);
}

/** Formats a share from 0 to 1. Only the whole is 100 %. */
export function percent(share: number): string {
  return `${Math.floor(Math.max(0, Math.min(1, share)) * 100)} %`;
}

/** Puts a failure's code into words: "NOT_LISTENING: io exception: refused" becomes "not listening: refused". */
export function failureText(failure: string): string {
  return failure.replace('io exception: ', '').replace(/^[A-Z_]{4,}(?=:|$)/, (code) => code.toLowerCase().replaceAll('_', ' '));
}
