import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { api } from './session';
import type { Ban } from './api';

const EVERY_MILLIS = 5_000;

/** Last known list of bans. */
export const bans = signal<Ban[]>([]);

export async function loadBans(): Promise<void> {
  bans.value = (await api('GET', 'bans')).bans;
}

/** Refreshes the list while a page shows it, also after failures. */
export function useBans(): Ban[] {
  useEffect(() => {
    const ask = () => void loadBans().catch(() => undefined);
    ask();
    const timer = setInterval(() => !document.hidden && ask(), EVERY_MILLIS);
    return () => clearInterval(timer);
  }, []);
  return bans.value;
}
