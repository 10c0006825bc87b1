/** Tests commands that read data from a shell's pipes, or answers from a terminal. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, watch, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { atTerminal } from '../../kit/commands/terminal-dialogue.ts';
import { lock } from '../../kit/feeds/share-scene.ts';
import { createStoryNetwork } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

const passphrase = 'the passphrase of a person';
const main = fileURLToPath(new URL('../../../build/cli/main.js', import.meta.url));
const env = { ...process.env, ELECTRON_RUN_AS_NODE: '1' };
let folder: string;
let home: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'import-'));
  home = join(folder, 'person');
  await createStoryNetwork(folder, passphrase);
  await vouchsafe(['join', '--home', home, '--network', join(folder, 'network', 'network.json'), '--name', 'Ada'], { passphrase });
  await makeOpeningCheap(home, passphrase);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('at a terminal, an import asks for the order of dates and the zone', async () => {
  const alone = { home: join(folder, 'alone') };
  const file = join(folder, 'dates.csv');
  writeFileSync(file, 'time,level (m)\n03/04/2026 10:00,1.5\n03/04/2026 11:00,2.5\n');
  await vouchsafe(['init', '--home', alone.home], lock);
  await makeOpeningCheap(alone.home, lock.passphrase);
  const { screen, code } = await atTerminal(alone, ['dataset', 'import', file], ['2', 'Europe/Berlin']);
  expect(code, screen).toBe(0);
  expect(screen).toMatch(/are read with the day first.*are read as Europe\/Berlin/s);
  expect(JSON.parse((await vouchsafe(['dataset', 'list', '--json', '--home', alone.home], lock)).output)).toHaveLength(1);
});

describe('standard input', () => {
  test('leaves no temporary copy if the user presses Ctrl-C while the command waits for data', async () => {
    const temporary = mkdtempSync(join(folder, 'temporary-'));
    const child = spawn(process.execPath, [main, 'dataset', 'inspect', '-'], {
      env: { ...env, TMPDIR: temporary },
    });
    const copies = () => readdirSync(temporary).filter((name) => name.startsWith('vouchsafe-'));
    await expect.poll(copies, { timeout: 60_000 }).toHaveLength(1);
    child.kill('SIGINT');
    expect(await once(child, 'exit')).toEqual([null, 'SIGINT']);
    expect(copies()).toEqual([]);
  });

  test('is read like a file, and so is a pipe that is passed as a path', async () => {
    const script = `printf 'time,x\\n2024-01-01,1\\n' | "$0" "$1" dataset inspect - <(printf 'time,x\\n2024-01-02,2\\n')`;
    const child = spawn('bash', ['-c', script, process.execPath, main], { env });
    expect(await text(child.stdout)).toContain('rows  2\ntime  from 2024-01-01T00:00:00 to 2024-01-02T00:00:00');
  });

  test('is copied into the home if `vouchsafe run` imports it', async () => {
    const run = begin(['run', '--home', home], { passphrase });
    onTestFinished(() => run.end('SIGTERM'));
    await run.says('ready');
    const first = join(folder, 'first.csv');
    writeFileSync(first, 'time,speed\n2024-01-01,1\n');
    const script = '"$0" "$1" dataset import /dev/stdin --home "$2" --passphrase-fd 3 3<<< "$3" < "$4"';
    const child = spawn('bash', ['-c', script, process.execPath, main, home, passphrase, first], { env });
    // Under systemd, `run` cannot see the command's temporary folder.
    const written: string[] = [];
    const watcher = watch(home, (_, name) => written.push(String(name)));
    expect(await text(child.stdout).finally(() => watcher.close())).toContain('column 2 "speed": number');
    expect(written.join()).toContain('.piped.');
    expect(readdirSync(home).join()).not.toContain('.piped.');
  });
});
