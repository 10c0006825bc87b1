/**
 * Reads secrets from a file, from a file descriptor, or from a terminal with echo turned off.
 * Secrets never come from command-line arguments or environment variables, because other processes can read those.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { stderr, stdin } from 'node:process';
import { emitKeypressEvents, type Key } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import type { ReadStream, WriteStream } from 'node:tty';
import { AppError } from '../../base/app-error.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import { phraseWordCount } from '../../base/limits.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { splitPhraseWords } from '../../base/typed-text.ts';
import { passphraseLengthMax } from '../../crypto/sealed-document.ts';

/** The maximum size in bytes of a line read from a file descriptor. One character needs up to 4 bytes in UTF-8. */
const lineBytesMax = (lengthMax: number) => 4 * lengthMax + 2;
const EMPTY_PIPE_RETRY_MS = 20;

export interface PassphraseRequest {
  /** If set, the next line is read from this file descriptor, and no prompt is shown. */
  readonly fd?: number;
  /** If set, a passphrase is the first line of this file. `fd` takes precedence. */
  readonly file?: string;
  readonly prompt?: string;
  /** The maximum length in characters. Set it for a secret that can be longer than a passphrase. */
  readonly lengthMax?: number | undefined;
  readonly terminal?: Terminal;
}

interface Terminal {
  readonly input: ReadStream;
  readonly output: WriteStream;
}

/**
 * Reads one passphrase. A file descriptor may supply several passphrases, one per line.
 * @throws AppError `PASSPHRASE_UNAVAILABLE` if there is neither a readable file or descriptor nor a terminal
 * @throws AppError `PASSPHRASE_EMPTY`, `PASSPHRASE_TOO_LONG`, `PASSPHRASE_CANCELLED` (Ctrl-C or Ctrl-D at the prompt)
 */
export async function readPassphrase(request: PassphraseRequest = {}): Promise<string> {
  const passphrase = await readSecretLine(request);
  if (!passphrase) throw empty();
  return passphrase;
}

/**
 * Reads a new passphrase. At a terminal, the user must type it twice, because a typo in hidden input would go unnoticed.
 * Throws the same errors as {@link readPassphrase}.
 */
export async function readNewPassphrase(request: PassphraseRequest = {}): Promise<string> {
  for (;;) {
    const passphrase = await readPassphrase(request);
    if (request.fd !== undefined || request.file !== undefined) return passphrase;
    if (passphrase === (await readSecretLine({ ...request, prompt: 'Repeat the passphrase: ' }))) return passphrase;
    (request.terminal?.output ?? stderr).write('The passphrases do not match. Enter them again.\n');
  }
}

/**
 * Reads a recovery phrase, the 24 words that restore a member's identity. It may span several lines.
 * Throws the same errors as {@link readPassphrase}.
 */
export async function readPhrase(request: Omit<PassphraseRequest, 'file'> = {}): Promise<string> {
  let text = '';
  for (let count = 0; count < phraseWordCount && text.length <= lineBytesMax(passphraseLengthMax); count = splitPhraseWords(text).length) {
    const prompt = `${count} words so far. Enter the remaining words: `;
    const line = await readSecretLine(count === 0 ? request : { ...request, prompt }, 'separate');
    // An empty line ends the phrase only if a person typed it. A file or a pasted text may have empty lines between the words.
    if (line === null || (line === '' && request.fd === undefined && typedAhead.length === 0)) break;
    text += `${line}\n`;
  }
  if (text.trim() === '') throw empty();
  return text;
}

/**
 * What a tab does at the prompt. In a recovery phrase, a tab separates words. In a passphrase, a tab is ignored.
 * That must not change, because users have already encrypted their data with passphrases from which the prompt dropped the tabs.
 */
type Tabs = 'separate' | 'leave out';

/** Returns null if the file descriptor has no more lines. */
async function readSecretLine(
  { fd, file, prompt = 'Passphrase: ', lengthMax = passphraseLengthMax, terminal = { input: stdin, output: stderr } }: PassphraseRequest,
  tabs: Tabs = 'leave out',
): Promise<string | null> {
  if (fd !== undefined) return readLine(fd, say`file descriptor ${fd}`, lengthMax);
  if (file !== undefined) return readFirstLine(file, lengthMax);
  if (!terminal.input.isTTY) throw unavailable(say`the command cannot ask for it without a terminal`);
  return ask(prompt, terminal, tabs, lengthMax);
}

async function readFirstLine(file: string, lengthMax: number): Promise<string | null> {
  let fd: number;
  try {
    fd = openSync(file, 'r');
  } catch (cause) {
    throw unreadable(file, cause);
  }
  return readLine(fd, file, lengthMax).finally(() => closeSync(fd));
}

/** `source` names the file or descriptor in errors. */
async function readLine(fd: number, source: Sentence | string, lengthMax: number): Promise<string | null> {
  const buffer = new Uint8Array(lineBytesMax(lengthMax));
  let length = 0;
  try {
    // Read one byte at a time, so that the following lines stay unread for the next call.
    while ((await readByte(fd, buffer, length)) && buffer[length] !== 0x0a) {
      if (++length === buffer.length) throw tooLong(lengthMax);
    }
    if (length === 0 && buffer[0] !== 0x0a) return null;
    return new TextDecoder('utf-8', { fatal: true }).decode(buffer.subarray(0, length)).replace(/\r$/, '');
  } catch (cause) {
    if (cause instanceof AppError) throw cause;
    // The decoding error adds nothing useful, so it is not attached as the cause.
    if (cause instanceof TypeError) throw unavailable(say`the first line of ${source} is not UTF-8 text`);
    throw unreadable(source, cause);
  } finally {
    buffer.fill(0);
  }
}

/** Returns false at the end of the input. Node makes standard input non-blocking, so a pipe from a slow program needs retries. */
async function readByte(fd: number, buffer: Uint8Array, offset: number): Promise<boolean> {
  for (; ; await wait(EMPTY_PIPE_RETRY_MS)) {
    try {
      return readSync(fd, buffer, offset, 1, null) === 1;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
    }
  }
}

/** Keystrokes that arrived after the end of a line, for example in pasted text. They become the first input of the next prompt. */
const typedAhead: [text: string | undefined, key: Key][] = [];
/** Whether the last key was a carriage return. A line feed that follows it belongs to the same line break. */
let isAfterReturn = false;

function ask(prompt: string, { input, output }: Terminal, tabs: Tabs, lengthMax: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const line = new EditedLine();
    const wasRaw = input.isRaw;
    let isDone = false;
    let hadTab = false;
    const onKey = (text: string | undefined, key: Key): void => {
      if (isDone) {
        typedAhead.push([text, key]);
        return;
      }
      const isSameBreak = isAfterReturn && key.name === 'enter';
      isAfterReturn = key.name === 'return';
      if (isSameBreak) return;
      if (key.name === 'return' || key.name === 'enter') end(() => resolve(line.text));
      else if (key.ctrl && (key.name === 'c' || key.name === 'd'))
        end(() =>
          reject(
            refused('PASSPHRASE_CANCELLED', say`No passphrase was entered.`, say`Run the command again when you have the passphrase.`),
          ),
        );
      else {
        const isSeparator = tabs === 'separate' && /^\s$/.test(text ?? '');
        hadTab ||= text === '\t' && !isSeparator;
        if (isSeparator) line.press(' ', {});
        else line.press(text, key);
        if (line.length > lengthMax) end(() => reject(tooLong(lengthMax)));
      }
    };
    const end = (settle: () => void): void => {
      isDone = true;
      // Defer the cleanup, so that the rest of a pasted text still reaches `typedAhead`.
      queueMicrotask(() => {
        input.off('keypress', onKey);
        input.setRawMode(wasRaw);
        input.pause();
        output.write(hadTab ? '\nTabs were left out. A passphrase with tabs must come through a file descriptor or a file.\n' : '\n');
        settle();
      });
    };
    emitKeypressEvents(input);
    input.setRawMode(true); // turn echo off before the prompt, because the user may type at once
    output.write(prompt);
    input.on('keypress', onKey);
    for (const [text, key] of typedAhead.splice(0)) onKey(text, key);
    input.resume();
  });
}

/** A hidden input line that supports the usual editing keys. */
class EditedLine {
  readonly #characters: string[] = [];
  #cursor = 0;
  readonly #edits: Readonly<Record<string, () => void>> = {
    left: () => this.#moveTo(this.#cursor - 1),
    right: () => this.#moveTo(this.#cursor + 1),
    home: () => this.#moveTo(0),
    end: () => this.#moveTo(this.length),
    'ctrl-a': () => this.#moveTo(0),
    'ctrl-e': () => this.#moveTo(this.length),
    backspace: () => this.#remove(this.#cursor - 1, this.#cursor),
    delete: () => this.#remove(this.#cursor, this.#cursor + 1),
    'ctrl-u': () => this.#remove(0, this.#cursor),
    'ctrl-k': () => this.#remove(this.#cursor, this.length),
  };

  get text(): string {
    return this.#characters.join('');
  }

  get length(): number {
    return this.#characters.length;
  }

  press(text: string | undefined, { name, ctrl, meta, sequence }: Key): void {
    const edit = this.#edits[`${ctrl ? 'ctrl-' : ''}${name ?? ''}`];
    // Keys such as F1 send a sequence that begins with Escape. We do not add such a sequence to the text.
    if (edit !== undefined) edit();
    else if (text !== undefined && !ctrl && !meta && text >= ' ' && !sequence?.startsWith('\u001b')) {
      this.#characters.splice(this.#cursor, 0, text);
      this.#cursor++;
    }
  }

  #moveTo(position: number): void {
    this.#cursor = Math.min(Math.max(position, 0), this.length);
  }

  #remove(from: number, to: number): void {
    if (from < 0) return;
    this.#characters.splice(from, to - from);
    this.#cursor = from;
  }
}

function empty(): AppError {
  return refused('PASSPHRASE_EMPTY', say`The passphrase is empty.`, say`Give a passphrase of at least eight characters.`);
}

function tooLong(lengthMax: number): AppError {
  return refused(
    'PASSPHRASE_TOO_LONG',
    say`The passphrase is longer than ${lengthMax} characters.`,
    say`Check that you passed the right file. Its first line must be the passphrase.`,
  );
}

function unreadable(source: Sentence | string, cause: unknown): AppError {
  return unavailable(say`${source} cannot be read (${(cause as NodeJS.ErrnoException).code ?? say`unknown`})`, cause);
}

function unavailable(why: Sentence, cause?: unknown): AppError {
  return refused(
    'PASSPHRASE_UNAVAILABLE',
    say`A passphrase is needed, but ${why}.`,
    say`Start the command in a terminal, or pass the passphrase in a file or a file descriptor. --help lists the options.`,
    cause,
  );
}

function refused(code: ErrorCode, what: Sentence, remedy: Sentence, cause?: unknown): AppError {
  return new AppError(
    code,
    { what, consequence: 'Nothing was opened and nothing was changed.', remedy },
    cause === undefined ? {} : { cause },
  );
}
