/**
 * Tests that the installed app opens its window, uses the sandbox and can create a network.
 * The script connects through Chromium's debugging port, because a packaged app ignores Node's inspector options.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { chromium } from '@playwright/test';

const [command] = process.argv.slice(2);
const startSecondsMax = 60;
const endSecondsMax = 30;

function check(text, holds) {
  if (!holds) throw new Error(`check failed: ${text}`);
  console.log(`  checked: ${text}`);
}

/** Reads the debugging port, which Chromium writes to the user data folder. */
async function portOf(userData) {
  const file = path.join(userData, 'DevToolsActivePort');
  for (let tries = 0; tries < startSecondsMax * 10; tries++) {
    if (existsSync(file)) {
      const [port] = readFileSync(file, 'utf8').split('\n');
      if (port) return port;
    }
    await delay(100);
  }
  throw new Error(`the app has not opened within ${startSecondsMax} s`);
}

/** Lists the processes whose command line contains the path of the user data folder. */
function processesOf(userData) {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && name !== String(process.pid))
    .flatMap((pid) => {
      try {
        const text = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
        return text.includes(userData) ? [{ pid, text, status: readFileSync(`/proc/${pid}/status`, 'utf8') }] : [];
      } catch {
        return []; // the process has exited, or belongs to another user
      }
    });
}

/** Waits until the window has loaded its page. If Playwright connects earlier, it may never see the page. */
async function pageIsThere(port) {
  for (let tries = 0; tries < startSecondsMax * 10; tries++) {
    const targets = await (await fetch(`http://127.0.0.1:${port}/json/list`)).json();
    if (targets.some(({ type, url }) => type === 'page' && url.startsWith('app://'))) return;
    await delay(100);
  }
  throw new Error(`the app has not loaded its page within ${startSecondsMax} s`);
}

async function tryWindow(page) {
  await page.waitForLoadState('domcontentloaded');
  check(`the window shows its own page (${page.url().split('?')[0]})`, page.url().startsWith('app://'));
  const heading = await page.getByRole('heading').first().textContent({ timeout: 30_000 });
  check(`the window says "${heading}"`, heading !== '');
  const call = async (channel, value = {}) => {
    const response = await page.evaluate(([name, request]) => globalThis.vouchsafe.call(name, request), [channel, value]);
    if (!response.ok) throw new Error(`${channel}: ${response.error.code}: ${response.error.what}`);
    return response.value;
  };
  const before = await call('app.get');
  const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
  check(`it is version ${before.version}`, [version, `${version}-trial`].includes(before.version));
  check(`the app can store its key in the system's keychain (${before.keychain.backend})`, before.keychain.backend === 'gnome_libsecret');
  await call('lock.begin', { withPassphrase: false });
  const started = performance.now();
  const { networkId } = await call('ownNetwork.create', { name: 'Installed', proxies: 3, threshold: 2 });
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  const { networks } = await call('app.get');
  const network = networks.find(({ id }) => id === networkId);
  check(`a new network was running after ${seconds} s`, network?.state === 'running');
  const blocks = await call('ownNetwork.blocks', { networkId, before: null });
  check(`its chain has ${blocks.length} blocks`, blocks.length > 0);
  const proxies = await call('ownNetwork.proxies', { networkId });
  check('its three proxies answer', proxies.length === 3 && proxies.every(({ reachable }) => reachable));
}

const userData = mkdtempSync(path.join(os.homedir() || os.tmpdir(), 'user-data-'));
const args = [`--user-data-dir=${userData}`, '--password-store=gnome-libsecret', '--remote-debugging-port=0'];
const app = spawn(command, args, { stdio: ['ignore', 'ignore', 'pipe'] });
let messages = '';
app.stderr.setEncoding('utf8').on('data', (text) => {
  messages = (messages + text).slice(-4000);
});
try {
  const ended = new Promise((_, reject) => app.once('exit', (code) => reject(new Error(`the app ended with code ${code}:\n${messages}`))));
  const port = await Promise.race([portOf(userData), ended]);
  await Promise.race([pageIsThere(port), ended]);
  const browser = await chromium.connectOverCDP(`http://127.0.0.1:${port}`);
  const [context] = browser.contexts();
  const page = context.pages()[0] ?? (await context.waitForEvent('page'));
  await Promise.race([tryWindow(page), ended]);
  const processes = processesOf(userData);
  const [main] = processes.filter(({ pid }) => pid === String(app.pid));
  check('it was started with its sandbox', main !== undefined && !main.text.includes('--no-sandbox'));
  const renderers = processes.filter(({ text }) => text.includes('--type=renderer'));
  // A sandboxed renderer has a seccomp filter and cannot gain privileges.
  const isConfined = ({ status }) => /^Seccomp:\s+2$/m.test(status) && /^NoNewPrivs:\s+1$/m.test(status);
  check(`its ${renderers.length} page processes are confined by the kernel`, renderers.length > 0 && renderers.every(isConfined));
  await browser.close();
  app.removeAllListeners('exit');
  const gone = new Promise((resolve) => app.once('exit', resolve));
  app.kill('SIGTERM');
  check('it exits on SIGTERM', (await Promise.race([gone, delay(endSecondsMax * 1000, 'late')])) !== 'late');
} finally {
  app.kill('SIGKILL');
}
process.exit(0);
