import { signal, type Signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { nodeTime } from '../live';
import { kept } from '../router';
import { Tabs } from './bits';
import { Icon } from './icons';

const STARTS = [
  { id: '', text: 'Newest' },
  { id: 'hour', text: 'Last hour' },
  { id: 'today', text: 'Today' },
  { id: 'yesterday', text: 'Yesterday' },
  { id: 'oldest', text: 'Oldest' },
];

/** Where a list of transactions or messages starts, and what the reader looks for in it. */
export interface Browsing {
  /** One of the usual starts, or a local time as a date input writes it. */
  since: Signal<string>;
  search: Signal<string>;
}

export function browsing(page: string): Browsing {
  return { since: kept<string>(page, 'since', ''), search: kept<string>(page, 'search', '') };
}

function startOf(since: string): number | undefined {
  if (since === 'oldest') {
    return 0;
  }
  const time = new Date(nodeTime.peek());
  if (since === 'yesterday') {
    time.setDate(time.getDate() - 1);
  }
  const start = since === 'hour' ? time.getTime() - 3_600_000 : since === 'today' || since === 'yesterday' ? time.setHours(0, 0, 0, 0) : Date.parse(since);
  return Number.isNaN(start) ? undefined : Math.max(0, Math.floor(start));
}

/** Returns a text in lower case if an ID or a hash can begin with it, and otherwise nothing. */
export function hashPrefix(text: string): string {
  return /^[0-9a-f]{6,64}$/i.test(text) ? text.toLowerCase() : '';
}

/** Returns the chosen start in Unix milliseconds, and the text to find in lower case. */
export function useBrowsing({ since, search }: Browsing): { start: number | undefined; wanted: string } {
  const chosen = since.value;
  const start = useMemo(() => startOf(chosen), [chosen]);
  const wanted = search.value.trim().toLowerCase();
  return { start, wanted };
}

/** Counts the presses of Enter in search fields. Each repeats the search. */
export const repeats = signal(0);

export function SearchField({ text, label, placeholder, extra = '' }: { text: Signal<string>; label: string; placeholder: string; extra?: string }) {
  return (
    <label class={`search ${extra}`}>
      <Icon name="search" size={16} />
      <input type="search" placeholder={placeholder} aria-label={label} value={text.value} onInput={(event) => (text.value = event.currentTarget.value)} onKeyDown={(event) => event.key === 'Enter' && repeats.value++} />
    </label>
  );
}

export function BrowseBar({ choices: { since, search }, what, withStart = true }: { choices: Browsing; what: string; withStart?: boolean }) {
  return (
    <div class="bar">
      <SearchField text={search} label={`Find ${what}`} placeholder="ID, hash or text" />
      {withStart && (
        <>
          <Tabs label="Start of the list" tabs={STARTS} chosen={since.value} choose={(id) => (since.value = id)} />
          <label class="since">
            Since
            <input type="datetime-local" value={/^\d/.test(since.value) ? since.value : ''} onChange={(event) => (since.value = event.currentTarget.value)} />
          </label>
        </>
      )}
    </div>
  );
}

/** Says how long a page is, and leads to the first and the next one. */
export function Pager({ text, first, next }: { text: string; first: (() => void) | undefined; next: (() => void) | undefined }) {
  return (
    <p class="foot">
      {text}
      {first && (
        <button type="button" class="link-button" onClick={first}>
          First page
        </button>
      )}
      {next && (
        <button type="button" class="link-button" onClick={next}>
          Next page
        </button>
      )}
    </p>
  );
}
