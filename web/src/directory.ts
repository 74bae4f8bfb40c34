import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { api } from './session';
import type { Name } from './api';

const EVERY_MILLIS = 15_000;

/** The names that the node knows, by peer ID. */
export const directory = signal<ReadonlyMap<string, Name>>(new Map());

/** Adds names that another response contains, so that they appear before the next refresh. */
export function learnNames(names: Name[]): void {
  const unknown = names.filter((one) => one.name && !directory.peek().has(one.id));
  if (unknown.length > 0) {
    directory.value = new Map([...directory.peek(), ...unknown.map((one) => [one.id, one] as const)]);
  }
}

async function load(): Promise<void> {
  const { names } = await api('GET', 'names');
  directory.value = new Map(names.map((one) => [one.id, one]));
}

/** Refreshes the names during a session, also after failures. */
export function useDirectory(): void {
  useEffect(() => {
    const ask = () => void load().catch(() => undefined);
    ask();
    const timer = setInterval(() => !document.hidden && ask(), EVERY_MILLIS);
    return () => clearInterval(timer);
  }, []);
}
