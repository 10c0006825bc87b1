/** Tests `--headless`, which runs the command line inside Electron without a display. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { descendants } from '../../bench/trade/meter.ts';
import { electronProgram } from '../../kit/runner/runtime.ts';
import { hasSandbox } from '../../kit/runner/sandbox.ts';
import { sourceScene } from '../../kit/sources/source-scene.ts';

const project = fileURLToPath(new URL('../../..', import.meta.url));

describe('the app without windows', () => {
  const folder = mkdtempSync(join(tmpdir(), 'headless-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  /** Starts `vouchsafe --headless ...`, and passes `secret` through file descriptor 3. */
  function start(args: readonly string[], secret = '') {
    const { DISPLAY: _, WAYLAND_DISPLAY: __, ELECTRON_RUN_AS_NODE: ___, ...inherited } = process.env;
    const sandbox = hasSandbox ? [] : ['--no-sandbox'];
    const child: ChildProcess = spawn(electronProgram, [...sandbox, project, '--headless', ...args], {
      env: { ...inherited, XDG_CONFIG_HOME: join(folder, 'config') },
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    });
    let output = '';
    let errors = '';
    child.stdout?.setEncoding('utf8').on('data', (text) => (output += text));
    child.stderr?.setEncoding('utf8').on('data', (text) => (errors += text));
    const pipe = child.stdio[3] as NodeJS.WritableStream;
    // Ignore a broken pipe, because a command that needs no secret exits without reading from the pipe.
    pipe.on('error', () => undefined);
    pipe.end(secret);
    const ended = new Promise<{ code: number | null; output: string; errors: string }>((resolve) =>
      child.once('close', (code) => resolve({ code, output, errors })),
    );
    return { child, ended, output: () => output };
  }

  test('prints its version, as the command line does', async () => {
    const { code, output } = await start(['--version']).ended;
    expect(output).toMatch(/^\d+\.\d+\.\d+\n$/);
    expect(code).toBe(0);
  });

  test('prints the error and exits with a failure status', async () => {
    const { code, output, errors } = await start(['validator', '--home', join(folder, 'nowhere')]).ended;
    expect(errors).toContain('HOME_NOT_A_SERVICE');
    expect(output).toBe('');
    expect(code).toBe(1);
  });

  test('runs a source as a single process', async () => {
    const scene = await sourceScene();
    // With these, this process starts its children as the app's main process does.
    const { execPath } = process;
    Object.assign(process, { type: 'browser', defaultApp: true, execPath: electronProgram });
    vi.stubEnv('ELECTRON_RUN_AS_NODE', undefined);
    vi.stubEnv('XDG_CONFIG_HOME', join(folder, 'config'));
    onTestFinished(async () => {
      Object.assign(process, { type: undefined, defaultApp: undefined, execPath });
      vi.unstubAllEnvs();
      await scene.close();
    });
    const { write } = await scene.listener('plant');
    expect((await write('oven heat=7 1700000000')).status).toBe(204);
    expect(await scene.read('plant', 'oven.heat')).toEqual([[1_700_000_000_000, '7']]);
    expect(descendants(String(process.pid))).toHaveLength(1);
  });

  test('creates a network, runs one of its validators, and stops on a signal', async () => {
    const home = join(folder, 'network');
    const made = await start(['network', 'create', '--home', home, '--first-port', '0', '--passphrase-fd', '3'], 'a passphrase\n').ended;
    expect(made.output).toContain('made: signed network file');
    expect(made.code).toBe(0);
    const validator = start(['validator', '--home', join(home, 'validator-1-1'), '--passphrase-fd', '3'], 'a passphrase\n');
    await expect.poll(validator.output, { timeout: 60_000 }).toContain('ready: validator at http://127.0.0.1:');
    validator.child.kill('SIGTERM');
    expect((await validator.ended).code).toBe(0);
  });
});
