/** Tests reading passphrases from a file descriptor and from a real pseudo-terminal. The terminal must not echo the passphrase. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readNewPassphrase, readPassphrase, readPhrase } from '../../../../../core/adapters/home/passphrase-input.ts';
import { wordsOf } from '../../../../../core/base/typed-text.ts';
import { parsePhrase } from '../../../../../core/crypto/key-derivation.ts';

const words = [...new Array<string>(23).fill('abandon'), 'art'];
let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vouchsafe-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function fromDescriptor(content: string | Uint8Array): Promise<string> {
  const path = join(folder, 'passphrase');
  await writeFile(path, content);
  const fd = openSync(path, 'r');
  try {
    return await readPassphrase({ fd });
  } finally {
    closeSync(fd);
  }
}

/** Types `keys` at a prompt, and returns the screen's contents. The program `script` from util-linux provides the pseudo-terminal. */
async function type(keys: string, question: 'passphrase' | 'new' | 'phrase' = 'passphrase'): Promise<string> {
  const child = fileURLToPath(new URL('./passphrase-input-child.ts', import.meta.url));
  const terminal = spawn('script', ['--quiet', '--return', '--command', `"${process.execPath}" "${child}" ${question}`, '/dev/null'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let screen = '';
  let typed = false;
  terminal.stdout.setEncoding('utf8');
  terminal.stdout.on('data', (text: string) => {
    screen += text;
    if (typed || !screen.includes('Secret: ')) return;
    typed = true;
    terminal.stdin.write(keys);
  });
  await once(terminal, 'close');
  return screen;
}

describe('from a file descriptor', () => {
  test('reads the first line as UTF-8, with or without a line ending', async () => {
    expect(await fromDescriptor('correct horse')).toBe('correct horse');
    expect(await fromDescriptor('correct horse\r\nsecond line\n')).toBe('correct horse');
    expect(await fromDescriptor(' pässwörd 🔑 \n')).toBe(' pässwörd 🔑 ');
  });

  test('reads several secrets, one per line', async () => {
    const path = join(folder, 'secrets');
    await writeFile(path, `first secret\nsecond secret\n1. ${words.slice(0, 12).join(' ')}\n13. ${words.slice(12).join(', ')}`);
    const fd = openSync(path, 'r');
    try {
      expect([await readPassphrase({ fd }), await readNewPassphrase({ fd })]).toEqual(['first secret', 'second secret']);
      expect(parsePhrase(await readPhrase({ fd }))).toBe(words.join(' '));
    } finally {
      closeSync(fd);
    }
  });

  test('orders the numbered words of a phrase in columns, and skips empty lines', async () => {
    const path = join(folder, 'columns');
    const row = (line: number) => [line, line + 12].map((place) => `${place + 1}.\t${words[(place + 12) % 24]}`).join('\t');
    await writeFile(path, `\n${Array.from({ length: 12 }, (_, line) => row(line)).join('\r\n\r\n')}`);
    const fd = openSync(path, 'r');
    try {
      expect(wordsOf(await readPhrase({ fd }))).toEqual([...words.slice(12), ...words.slice(0, 12)]);
      await expect(readPhrase({ fd })).rejects.toMatchObject({ code: 'PASSPHRASE_EMPTY' });
    } finally {
      closeSync(fd);
    }
  });

  test('refuses empty, oversized or non-text input, and a missing descriptor', async () => {
    await expect(fromDescriptor('')).rejects.toMatchObject({ code: 'PASSPHRASE_EMPTY' });
    await expect(fromDescriptor('\nsecond')).rejects.toMatchObject({ code: 'PASSPHRASE_EMPTY' });
    await expect(fromDescriptor('x'.repeat(100_000))).rejects.toMatchObject({ code: 'PASSPHRASE_TOO_LONG' });
    await expect(fromDescriptor(new Uint8Array([0xff, 0xfe, 0x0a]))).rejects.toMatchObject({ code: 'PASSPHRASE_UNAVAILABLE' });
    await expect(readPassphrase({ fd: 9_999 })).rejects.toMatchObject({ code: 'PASSPHRASE_UNAVAILABLE' });
  });
});

if (process.platform === 'linux')
  describe('at a terminal', () => {
    test('does not echo, and supports backspace and Ctrl-U', async () => {
      const screen = await type('wrong\u0015corrrect\u007f\u007f\u007f\u007fect höfse\u007f\u007f\u007frse\r');
      expect(screen).toContain('length 13');
      expect(screen).toContain('secret matches');
      expect(screen).not.toMatch(/corr|wrong/);
    });

    test('applies editing keys and keeps other special keys out of the secret', async () => {
      // The input contains these special keys: Up, F5, Home, Delete, End, Left, Right, Tab and Alt-x.
      expect(await type('\u001b[A\u001b[15~Xcorrect hrse\u001b[H\u001b[3~\u001b[F\u001b[D\u001b[D\u001b[Dö\u001b[C\t\u001bx\r')).toContain(
        'secret matches',
      );
    });

    test('asks for a new passphrase twice, and starts again if the two entries differ', async () => {
      const screen = await type('correct hörse\rcorect hörse\rcorrect hörse\rcorrect hörse\r', 'new');
      expect(screen).toContain('The passphrases do not match');
      expect(screen).toContain('secret matches');
    });

    test('accepts a recovery phrase that is typed on several lines', async () => {
      expect(await type(`${words.slice(0, 6).join(' ')}\r${words.slice(6).join(' ')}\r`, 'phrase')).toContain(`${words.length} words`);
    });

    test('keeps the words of a pasted phrase apart at tabs, line breaks and other spaces', async () => {
      const [first, second, third] = [0, 8, 16].map((from) => words.slice(from, from + 8)) as [string[], string[], string[]];
      const pasted = `\u001b[200~\r\n${first.join('\t')}\r\n\r\n${second.join('\u00a0')}\n${third.join('\v')}\u001b[201~\r`;
      const screen = await type(pasted, 'phrase');
      expect(screen).toContain(`${words.length} words\r`);
      expect(screen).not.toContain('abandon');
    });

    test('ends an incomplete phrase at a typed empty line', async () => {
      expect(await type('abandon art\r\r', 'phrase')).toContain(', 2 words');
    });

    test('leaves tabs out of a passphrase and says so, and counts CR LF as one line break', async () => {
      const screen = await type('correct\t hörse\r\ncorrect hörse\r\n', 'new');
      expect(screen).toContain('Tabs were left out');
      expect(screen).toContain('secret matches');
    });

    test('reports Ctrl-C as a cancellation', async () => {
      expect(await type('half\u0003')).toContain('PASSPHRASE_CANCELLED');
    });

    test('does not prompt if there is neither a terminal nor a descriptor', async () => {
      const child = spawn(process.execPath, [fileURLToPath(new URL('./passphrase-input-child.ts', import.meta.url))], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      let output = '';
      child.stdout.on('data', (text: Buffer) => {
        output += text.toString();
      });
      await once(child, 'close');
      expect(output).toContain('PASSPHRASE_UNAVAILABLE');
    });
  });
