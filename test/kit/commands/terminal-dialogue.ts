/** Answers a command's questions at a terminal, which `script` from util-linux provides. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { shellWord } from '../../../core/cli/output/command-hints.ts';
import { lock, type Person } from '../feeds/share-scene.ts';

/** Runs a command in a person's home, and types the next answer at each question. It must ask for them all. */
export async function atTerminal({ home }: Pick<Person, 'home'>, command: readonly string[], answers: readonly string[]) {
  writeFileSync(`${home}.passphrase`, lock.passphrase, { mode: 0o600 });
  const args = [process.execPath, 'build/cli/main.js', ...command, '--home', home, '--passphrase-file', `${home}.passphrase`];
  const terminal = spawn('script', ['--quiet', '--return', '--command', args.map(shellWord).join(' '), '/dev/null']);
  let screen = '';
  let answered = 0;
  terminal.stdout.setEncoding('utf8').on('data', (text: string) => {
    screen += text;
    if ((screen.match(/\?.*\r\n/g)?.length ?? 0) > answered) terminal.stdin.write(`${answers[answered++] ?? '\u0004'}\n`);
  });
  const [code] = await once(terminal, 'close');
  expect(answered, screen).toBe(answers.length);
  return { screen, code };
}
