import { useState } from 'preact/hooks';
import { now } from '../live';
import { route } from '../router';
import { Icon, type IconName } from './icons';

interface Page {
  id: IconName;
  title: string;
  /** The key that opens the page after `g`. */
  key: string;
  /** Whether a phone shows the page without opening the menu. */
  primary?: boolean;
  startsGroup?: boolean;
}

export const PAGES: Page[] = [
  { id: 'peers', title: 'Overview', key: 'p', primary: true },
  { id: 'transactions', title: 'Transactions', key: 'r', primary: true },
  { id: 'outbox', title: 'Outbox', key: 'q', primary: true },
  { id: 'events', title: 'Events', key: 'e', primary: true },
  { id: 'topology', title: 'Topology', key: 't' },
  { id: 'topics', title: 'Topics', key: 'o', startsGroup: true },
  { id: 'values', title: 'Values', key: 'v' },
  { id: 'subscribers', title: 'Subscribers', key: 'u' },
  { id: 'storage', title: 'Storage', key: 's', startsGroup: true },
  { id: 'config', title: 'This node', key: 'c' },
];

/** Lists the pages: beside the content, or on a phone in a bar that can be expanded. */
export function Nav({ onHelp }: { onHelp: () => void }) {
  const [open, setOpen] = useState(false);
  const current = route.value[0];
  const deadLetters = now.value?.status.deadLetters ?? 0;
  const inMenu = PAGES.some((page) => page.id === current && !page.primary);
  return (
    <nav class={open ? 'nav open' : 'nav'} aria-label="Pages">
      <ul>
        {PAGES.map((page) => (
          <li key={page.id} class={`${page.primary ? '' : 'secondary'} ${page.startsGroup ? 'starts-group' : ''}`}>
            <a href={`/admin/${page.id}`} aria-current={page.id === current ? 'page' : undefined} onClick={() => setOpen(false)}>
              <Icon name={page.id} size={19} />
              <span>{page.title}</span>
              {page.id === 'outbox' && deadLetters > 0 && (
                <span class="badge" title="Dead letters">
                  {deadLetters}
                </span>
              )}
            </a>
          </li>
        ))}
        <li class="nav-more">
          <button type="button" class={inMenu && !open ? 'current' : ''} aria-expanded={open} onClick={() => setOpen(!open)}>
            <Icon name={open ? 'close' : 'more'} size={19} />
            <span>More</span>
          </button>
        </li>
        <li class="nav-last">
          <button type="button" class="nav-help" onClick={onHelp}>
            <kbd>?</kbd> <span>Keys</span>
          </button>
        </li>
      </ul>
    </nav>
  );
}
