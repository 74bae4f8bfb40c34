import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { forThisNode } from '../commands';
import { Icon, type IconName } from './icons';

/** Good, warning, bad or neutral. */
export type Tone = 'ok' | 'warn' | 'bad' | 'idle';

/** Shows a state by icon, word and colour, so that each one suffices. */
export function Chip({ tone, icon, children }: { tone: Tone; icon?: IconName | undefined; children: ComponentChildren }) {
  return (
    <span class={`chip ${tone}`}>
      <Icon name={icon ?? (tone === 'idle' ? 'idle' : tone)} size={15} />
      <span>{children}</span>
    </span>
  );
}

export function Tile({ label, value, note, tone, href }: { label: string; value: ComponentChildren; note?: ComponentChildren; tone?: Tone | undefined; href?: string }) {
  const inside = (
    <>
      <span class="tile-label">{label}</span>
      <span class="tile-value">{value}</span>
      {note !== undefined && <span class="tile-note">{note}</span>}
    </>
  );
  return href ? (
    <a class={`tile ${tone ?? ''}`} href={href}>
      {inside}
    </a>
  ) : (
    <div class={`tile ${tone ?? ''}`}>{inside}</div>
  );
}

export function Card({ title, aside, children, flush }: { title?: ComponentChildren; aside?: ComponentChildren; children: ComponentChildren; flush?: boolean }) {
  return (
    <section class={`card ${flush ? 'flush' : ''}`}>
      {(title || aside) && (
        <header class="card-head">
          {title && <h2>{title}</h2>}
          {aside}
        </header>
      )}
      {children}
    </section>
  );
}

/** Copies a text and confirms it briefly. */
export function Copy({ text, label, icon = 'copy' }: { text: string; label: string; icon?: IconName }) {
  const done = useRef(signal(false)).current;
  const copy = async () => {
    await navigator.clipboard.writeText(text).catch(() => undefined);
    done.value = true;
    setTimeout(() => (done.value = false), 1_500);
  };
  return (
    <button type="button" class="icon-button small" aria-label={done.value ? 'Copied' : label} title={label} onClick={copy}>
      <Icon name={done.value ? 'ok' : icon} size={15} />
    </button>
  );
}

/** Shows the equivalent command, for use in scripts. */
export function AsCommand({ command: said, label = 'As a command', copy = 'Copy the command', elsewhere }: { command: string; label?: string; copy?: string; elsewhere?: boolean }) {
  const command = elsewhere ? said : forThisNode(said);
  return (
    <div class="command">
      <span class="command-label">{label}</span>
      <code>{command}</code>
      <Copy text={command} label={copy} />
    </div>
  );
}

export interface Question {
  title: string;
  text: ComponentChildren;
  /** A function if the command depends on choices in the dialog. */
  command?: string | (() => string);
  action: string;
  dangerous?: boolean;
  /** Text that must be typed to enable the action. */
  typed?: string;
  /** Absent for a dialog that only informs. */
  act?: () => void | Promise<void>;
}

const question = signal<Question | undefined>(undefined);
const typed = signal('');

/** Asks for confirmation, or informs. */
export function confirm(asked: Question): void {
  typed.value = '';
  question.value = asked;
}

export function Confirmation() {
  const dialog = useRef<HTMLDialogElement>(null);
  const asked = question.value;
  useEffect(() => {
    if (asked) {
      dialog.current?.showModal();
    }
  }, [asked]);
  if (!asked) {
    return null;
  }
  const ready = asked.typed === undefined || typed.value.trim() === asked.typed;
  const submit = (event: Event) => {
    event.preventDefault();
    if (ready) {
      dialog.current?.close();
      question.value = undefined;
      void asked.act?.();
    }
  };
  // After a quick answer, the event can arrive when the next dialog is already there.
  const onClose = () => {
    if (question.peek() === asked) {
      question.value = undefined;
    }
  };
  return (
    <dialog ref={dialog} class="dialog" aria-labelledby="dialog-title" onClose={onClose}>
      <form onSubmit={submit}>
        <h2 id="dialog-title">{asked.title}</h2>
        <div class="dialog-text">{asked.text}</div>
        {asked.typed !== undefined && (
          <label class="field">
            <span>
              Type <strong>{asked.typed}</strong> to continue
            </span>
            <input autocomplete="off" value={typed.value} onInput={(event) => (typed.value = event.currentTarget.value)} />
          </label>
        )}
        {asked.command && <AsCommand command={typeof asked.command === 'string' ? asked.command : asked.command()} />}
        <div class="dialog-buttons">
          {asked.act && (
            <button type="button" class="button" onClick={() => dialog.current?.close()}>
              Cancel
            </button>
          )}
          <button type="submit" class={`button ${asked.dangerous ? 'danger' : 'primary'}`} disabled={!ready}>
            {asked.action}
          </button>
        </div>
      </form>
    </dialog>
  );
}

interface Toast {
  number: number;
  text: string;
  tone: Tone;
  undo: (() => void) | undefined;
}

const toasts = signal<Toast[]>([]);
let numbers = 0;

/** Shows a message for some seconds; with an undo button, for ten. */
export function say(text: string, tone: Tone = 'ok', undo?: () => void): number {
  const number = ++numbers;
  toasts.value = [...toasts.value.slice(-3), { number, text, tone, undo }];
  setTimeout(() => unsay(number), undo ? 10_000 : tone === 'bad' ? 12_000 : 5_000);
  return number;
}

export function unsay(number: number): void {
  toasts.value = toasts.value.filter((toast) => toast.number !== number);
}

/** Runs an action and shows its result. */
export async function attempt(work: () => Promise<string | void>): Promise<void> {
  try {
    const result = await work();
    if (result) {
      say(result);
    }
  } catch (failure) {
    say(failure instanceof Error ? failure.message : String(failure), 'bad');
  }
}

/** Lists the consequences that the node has reported for an action, in the words of the commands. */
export function Notices({ notices }: { notices: string[] | null | undefined }) {
  return notices?.length ? (
    <ul class="notices">
      {notices.map((notice) => (
        <li key={notice} class="wrap">
          {notice.replace(/(?<=')sorcha-peer [^']+/, forThisNode)}
        </li>
      ))}
    </ul>
  ) : null;
}

/** Shows the result of an action. If it has consequences, they stay until the user has read them. */
export function report(result: string, notices: string[] | null | undefined): void {
  if (notices?.length) {
    confirm({ title: result, text: <Notices notices={notices} />, action: 'Done' });
  } else {
    say(result);
  }
}

/** Asks for confirmation. If the node refuses, the dialog returns with the reason and with what was typed. */
export function confirmUntilDone(asked: Omit<Question, 'act'> & { act: () => Promise<void> }, refusal = ''): void {
  confirm({
    ...asked,
    text: (
      <>
        {asked.text}
        {refusal && (
          <p class="warn-text wrap" role="alert">
            {refusal}
          </p>
        )}
      </>
    ),
    act: () => asked.act().catch((failure: Error) => confirmUntilDone(asked, failure.message)),
  });
}

export function Toasts() {
  return (
    <div class="toasts" role="status">
      {toasts.value.map((toast) => (
        <div key={toast.number} class={`toast ${toast.tone}`}>
          <Icon name={toast.tone === 'idle' ? 'idle' : toast.tone} />
          <span>{toast.text}</span>
          {toast.undo && (
            <button type="button" class="link-button" onClick={() => (unsay(toast.number), toast.undo?.())}>
              Undo
            </button>
          )}
          <button type="button" class="icon-button small" aria-label="Dismiss" onClick={() => unsay(toast.number)}>
            <Icon name="close" size={14} />
          </button>
        </div>
      ))}
    </div>
  );
}

export function Tabs<T extends string>({ label, tabs, chosen, choose }: { label: string; tabs: { id: T; text: string; count?: number | undefined; unit?: string }[]; chosen: T; choose: (id: T) => void }) {
  return (
    <div class="tabs" role="group" aria-label={label}>
      {tabs.map((tab) => (
        <button key={tab.id} type="button" aria-pressed={tab.id === chosen} onClick={() => choose(tab.id)}>
          {tab.text}
          {tab.count !== undefined && <span class="tab-count">{tab.count.toLocaleString('en')}{tab.unit && ` ${tab.unit}`}</span>}
        </button>
      ))}
    </div>
  );
}

export function Empty({ icon, title, children }: { icon: IconName; title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <Icon name={icon} size={28} />
      <p class="empty-title">{title}</p>
      {children && <p>{children}</p>}
    </div>
  );
}

/** Takes the place of data that has not arrived. */
export function Pending({ failure }: { failure: string }) {
  return <Empty icon={failure ? 'bad' : 'unknown'} title={failure || 'Asking the node'} />;
}

/** Shows a share from 0 to 1 as a bar, with a caption. */
export function Meter({ label, share, tone, children }: { label: string; share: number; tone?: Tone | undefined; children: ComponentChildren }) {
  const part = Math.max(0, Math.min(1, share)) * 100;
  return (
    <div class="meter">
      <div class="track" role="progressbar" aria-label={label} aria-valuenow={Math.round(part)}>
        <div class={`fill ${tone ?? ''}`} style={{ width: `${part}%` }} />
      </div>
      {children}
    </div>
  );
}
