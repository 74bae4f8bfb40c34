import { effect, signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { plural, shortId } from '../format';
import { age, link, nodeTime, now, old, resting } from '../live';
import { useDirectory } from '../directory';
import { ownName, WithDisplayName } from '../names';
import { go, route } from '../router';
import { key, signOut } from '../session';
import { nextTheme, theme } from '../theme';
import type { Finding, Status } from '../api';
import { Confirmation, Copy, say, Toasts, type Tone } from './bits';
import { Icon, Identicon, type IconName } from './icons';
import { Nav, PAGES } from './nav';
import { OldNote, SilentPill, silence } from './silence';

const STATE: Record<Status['state'], { tone: Tone; word: string }> = {
  online: { tone: 'ok', word: 'Online' },
  degraded: { tone: 'warn', word: 'Degraded' },
  offline: { tone: 'bad', word: 'Offline' },
  standalone: { tone: 'idle', word: 'Standalone' },
};

export function stateOf(status: Status): { tone: Tone; word: string } {
  return status.state === 'standalone' && status.leavesLinked ? { tone: 'idle', word: 'Only hub' } : STATE[status.state];
}

/** Returns the number of reachable peers without silent ones. */
export function answering(status: Status): number {
  return status.answering ?? status.peersReachable;
}

/** Returns the number of known peers. Those that are gone or were shut down still count. */
export function expectedPeers({ peersKnown, peersReachable, network }: Status): number {
  return Math.max(peersKnown, peersReachable + network.gone + network.left);
}

const WEIGHT: Record<Finding['severity'], number> = { critical: 2, warning: 1, info: 0 };

/** Returns the worst finding, or the state of the network if there is none. */
export function verdictOf(status: Status): { tone: Tone; word: string; more: string } {
  const { tone, word } = stateOf(status);
  const [worst, ...others] = status.findings.filter((one) => one.severity !== 'info').sort((a, b) => WEIGHT[b.severity] - WEIGHT[a.severity]);
  const more = worst ? (others.length ? `and ${plural(others.length, 'other finding')}` : '') : status.summary;
  const title = status.title || worst?.title;
  switch (status.verdict) {
    case 'unhealthy':
      return { tone: 'bad', word: title ?? 'Unhealthy', more };
    case 'degraded':
      return { tone: 'warn', word: title ?? 'Degraded', more };
    case 'connecting':
      return { tone: 'idle', word: 'Connecting', more: status.summary };
    case 'healthy':
      return { tone, word, more: `connected to ${plural(answering(status), 'peer')}${status.leavesLinked ? ` and ${plural(status.leavesLinked, 'leaf', 'leaves')}` : ''}` };
  }
}

/** Shows the node's state and links to the overview. */
function Verdict({ status }: { status: Status }) {
  const { tone, word, more } = verdictOf(status);
  return (
    <a class={`verdict ${tone}`} href="/admin/peers" title={status.verdict === 'healthy' ? more : status.summary}>
      <Icon name={tone} size={16} />
      {status.verdict !== 'healthy' && <span class="unseen">{status.verdict}: </span>}
      <strong class="cut">{word}</strong>
      {more && <span class="verdict-more cut">{more}</span>}
    </a>
  );
}

function Live() {
  const seconds = age.value;
  const state = link.value;
  const fresh = state === 'live' && seconds < 4 && !old.value;
  return (
    <span class={`live ${fresh ? 'ok' : old.value ? 'bad' : 'warn'}`} title="Age of the data on this page">
      <span class="dot" />
      {fresh ? 'live' : state === 'connecting' && !now.value ? 'connecting' : `${seconds} s old`}
    </span>
  );
}

/** Time of the data on a printed page. */
function Printed() {
  return <span class="printed">{new Date(nodeTime.value).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' })}</span>;
}

const help = signal(false);

function Help() {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    if (help.value) {
      dialog.current?.showModal();
    }
  }, [help.value]);
  return help.value ? (
    <dialog ref={dialog} class="dialog" aria-labelledby="help-title" onClose={() => (help.value = false)}>
      <h2 id="help-title">Keys</h2>
      <dl class="keys">
        <dt>
          <kbd>/</kbd>
        </dt>
        <dd>Filter the list</dd>
        {PAGES.map((page) => (
          <>
            <dt>
              <kbd>g</kbd> <kbd>{page.key}</kbd>
            </dt>
            <dd>{page.title}</dd>
          </>
        ))}
        <dt>
          <kbd>Esc</kbd>
        </dt>
        <dd>Close the dialog</dd>
      </dl>
      <div class="dialog-buttons">
        <button type="button" class="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </div>
    </dialog>
  ) : null;
}

/** Handles keyboard shortcuts outside of text fields. */
function onKey(): (event: KeyboardEvent) => void {
  let led = 0;
  return (event) => {
    const target = event.target as Element;
    if (event.ctrlKey || event.metaKey || event.altKey || target.closest('input, textarea, select, dialog')) {
      return;
    }
    const page = performance.now() - led < 1_500 && PAGES.find((one) => one.key === event.key);
    led = event.key === 'g' ? performance.now() : 0;
    if (page) {
      go(`/admin/${page.id}`);
    } else if (event.key === '/') {
      const filter = document.querySelector<HTMLInputElement>('input[type=search]');
      if (filter) {
        event.preventDefault();
        filter.focus();
      }
    } else if (event.key === '?') {
      help.value = true;
    }
  };
}

/** Said aloud when the verdict changes, and at no other time. */
const spoken = signal('');

export function followVerdict(): void {
  let last = '';
  effect(() => {
    const status = now.value?.status;
    const silent = silence();
    const page = PAGES.find((one) => one.id === route.value[0])?.title ?? 'Dashboard';
    if (!status) {
      document.title = silent && key.value ? '(!) No answer · Sorcha Peer' : 'Sorcha Peer';
      return;
    }
    const verdict = silent ? { tone: 'bad', word: silent, more: '' } : verdictOf(status);
    const bad = verdict.tone === 'warn' || verdict.tone === 'bad';
    if (resting.value) {
      // A hidden page gets no updates, so its title omits values that may have changed.
      document.title = `${ownName(status)} · ${page}`;
    } else if (silent) {
      document.title = `(!) ${ownName(status)} does not answer`;
    } else {
      document.title = `${bad ? '(!) ' : ''}${answering(status)}/${expectedPeers(status)} ${ownName(status)} · ${page}`;
    }
    if (last && last !== verdict.word) {
      spoken.value = [verdict.word, verdict.more].filter(Boolean).join(': ');
    }
    last = verdict.word;
  });
}

export function Shell({ children }: { children: ComponentChildren }) {
  useDirectory();
  useEffect(() => {
    const listener = onKey();
    addEventListener('keydown', listener);
    return () => removeEventListener('keydown', listener);
  }, []);
  const status = now.value?.status;
  const silent = silence();
  const shades: Record<string, string> = { auto: 'as the system', light: 'light', dark: 'dark' };
  return (
    <div class="shell">
      <a class="skip" href="#main">
        Skip to content
      </a>
      <header class="top">
        {status ? (
          <div class="who">
            <Identicon id={status.id} />
            <span class="who-name">
              <WithDisplayName id={status.id} name={ownName(status)} />
            </span>
            <span class="who-id">
              <code title={status.id}>{shortId(status.id)}</code>
              <Copy text={status.id} label="Copy the node's ID" />
            </span>
          </div>
        ) : (
          <div class="who">
            <span class="who-name">Sorcha Peer</span>
          </div>
        )}
        {silent ? <SilentPill /> : status && <Verdict status={status} />}
        <span class="space" />
        <Printed />
        <Live />
        <button type="button" class="icon-button" aria-label={`Colours: ${shades[theme.value]}. Change`} title={`Colours: ${shades[theme.value]}`} onClick={nextTheme}>
          <Icon name={theme.value as IconName} />
        </button>
        <button type="button" class="icon-button" aria-label="Sign out" title="Sign out" onClick={() => void signOut().catch((failure: Error) => say(`Signing out failed, so the session may still be open: ${failure.message}`, 'bad'))}>
          <Icon name="out" />
        </button>
      </header>
      <Nav onHelp={() => (help.value = true)} />
      <main id="main" tabIndex={-1} class={old.value ? 'old' : ''}>
        <OldNote />
        {children}
      </main>
      <p class="unseen" role="status">
        {spoken.value}
      </p>
      <Toasts />
      <Confirmation />
      <Help />
    </div>
  );
}
