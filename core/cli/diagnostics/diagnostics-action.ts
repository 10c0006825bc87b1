/**
 * Implements `vouchsafe diagnostics`. People run it when something is broken, so each part of the bundle is collected by itself.
 * If a part fails, the bundle has the error instead, and the command goes on.
 */
import { existsSync } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { utf8 } from '../../base/bytes.ts';
import { verbatim } from '../../base/sentence.ts';
import { isNode } from '../../network/company/node-folder.ts';
import { jumpedDaysIn } from '../../platform/hosting/clock-jumps.ts';
import { writeFileAtomically } from '../../platform/system/atomic-file.ts';
import { diagnosticsText } from '../../platform/system/diagnostics.ts';
import { notReadable } from '../../platform/system/text-file.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { connectionTestFields } from '../member/connection-test.ts';
import { addResult, errorFields, print, printToTerminal, warn } from '../output/output.ts';
import { serviceStatus } from '../system-service/status.ts';
import { fileTail, serviceLog, shareableLines } from './log-lines.ts';

interface DiagnosticsOptions extends HomeOptions {
  readonly out: string;
  readonly log?: string;
}

/** Adds what `read` returns to the bundle, or the error that it throws. */
type Collect = (part: string, read: () => Promise<unknown>) => Promise<void>;

/** The bundle says which of these variables are set. It leaves out their values, which can contain passwords. */
const relevantVariables = /^(?:VOUCHSAFE_\w+|(?:HTTPS|NO)_PROXY|SSL_CERT_FILE|NODE_EXTRA_CA_CERTS)$/i;

/** @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` if the bundle itself cannot be written */
export async function saveDiagnostics(options: DiagnosticsOptions): Promise<void> {
  const { home, log } = options;
  const file = resolve(options.out);
  const parts: Record<string, unknown> = { variables: Object.keys(process.env).filter((name) => relevantVariables.test(name)) };
  const failures: { part: string; code: string; what: string }[] = [];
  const collect: Collect = async (part, read) => {
    try {
      parts[part] = await read();
    } catch (error) {
      const { code, what } = errorFields(error);
      failures.push({ part, code, what });
    }
    // The file is saved after each part, so the user can interrupt a part that hangs.
    await writeFileAtomically(file, utf8(diagnosticsText({ failures, ...parts })));
  };

  await collect('folder', () => describeFolder(home));
  await collect('clock', async () => ({ jumpedDays: await jumpedDaysIn(home) }));
  await collect('service', () => serviceStatus(home));
  await collect('logs', async () => shareableLines(log === undefined ? await serviceLog(home) : await fileTail(log)));
  printToTerminal(`The first parts are in ${file}. The others need the passphrase, and can take a minute.`);
  if (isNode(home) || existsSync(join(home, 'operator'))) await collect('operator', () => describeOperator(options));
  else await collect('member', () => collectMember(options, collect));

  addResult('diagnostics', { file, failures });
  for (const { part, what } of failures) warn(`The bundle lacks the part "${part}": ${what}`);
  if (Array.isArray(parts.logs) && parts.logs.length === 0) warn('No log was found. If you keep one in a file, add --log FILE.');
  print(`Saved as ${file}`);
  print('It has no keys or tables. It can name hosts, companies, machines and files, and an error can quote a value.');
  print('Read it before you send it.');
}

async function describeFolder(home: string) {
  const [{ uid, mode }, { bavail, bsize }] = await Promise.all([stat(home), statfs(home)]).catch((cause: unknown) => {
    throw notReadable(home, verbatim('the home'), cause);
  });
  const belongsToUser = process.getuid && process.getuid() === uid;
  return { path: resolve(home), mode: (mode & 0o777).toString(8), belongsToUser, freeBytes: bavail * bsize };
}

async function describeOperator(options: HomeOptions): Promise<object> {
  const { withOperator } = await import('../network/with-operator.ts');
  if (!isNode(options.home)) return withOperator(options, (call) => call('ownNetwork.health', {}));
  const status = await withOperator(options, (call) => call('ownNetwork.status', {}));
  // Companies compare the code of a change by phone, so it stays out of a file that they may send to each other.
  return { ...status, changes: status.changes.map(({ isApproved, step, error }) => ({ isApproved, step, error })) };
}

function collectMember(options: HomeOptions, collect: Collect): Promise<object> {
  return withMember(options, async (call, running) => {
    await collect('health', async () => {
      const entries = await call('health.list', {});
      // The details of a machine's state can quote its readings.
      return entries.map(({ about, name, health, machineState }) => ({ kind: about.kind, name, ...health, machine: machineState?.state }));
    });
    await collect('connectionTest', async () => connectionTestFields(await call('network.testConnection', {})));
    await collect('network', () => call('network.status', { readsClock: true }));
    await collect('verification', async () => (await call('network.verification', {})).summary);
    await collect('reconciliation', async () => (await call('reconciliation.get', {})).state);
    return { isRunning: running !== undefined };
  });
}
