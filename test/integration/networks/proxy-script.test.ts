/**
 * Tests that `vouchsafe --headless` on Linux uses the web proxy that a proxy auto-config (PAC) script selects.
 * Chromium runs the script. The test's web proxy listens on loopback.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { testGenesis, withFolder } from '../../kit/ledger/ledger-network.ts';
import { electronProgram } from '../../kit/runner/runtime.ts';
import { projectRoot } from '../../tidy/project.ts';

test('connects to the web proxy that the script returns', () =>
  withFolder(async (folder) => {
    const server = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const proxy = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    server.on('request', (_, response) => response.end(`function FindProxyForURL() { return 'PROXY ${proxy}'; }`));
    server.on('connect', (_, socket) => socket.on('error', () => socket.destroy()).end('HTTP/1.1 403 Forbidden\r\n\r\n'));
    writeFileSync(join(folder, 'genesis.json'), JSON.stringify(testGenesis()));
    // The test machine may lack GNOME, so a fake `gsettings` tells the app that the system uses a PAC script.
    // Without GNOME, Chromium reads the PAC script's address from the environment variable `auto_proxy`.
    writeFileSync(join(folder, 'gsettings'), `#!/bin/sh\necho "org.gnome.system.proxy mode 'auto'"`, { mode: 0o755 });
    const env = { HOME: folder, PATH: `${folder}:${process.env.PATH}`, auto_proxy: `http://${proxy}/proxy.pac` };
    const verify = ['verify', '--block', '1', '--genesis', 'genesis.json', '--node', 'https://service.test'];
    const run = promisify(execFile)(electronProgram, ['--no-sandbox', projectRoot, '--headless', ...verify], { cwd: folder, env });
    await expect(run).rejects.toThrow(`${proxy} forbids connections to service.test:443`);
  }));
