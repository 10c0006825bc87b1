import { basename, dirname, resolve } from 'node:path';
import { isNode } from '../../network/company/node-folder.ts';
import { canReplaceValidators } from '../../network/node/restore.ts';
import { readNewPassphrase, readPassphrase } from '../../platform/home/passphrase-input.ts';
import {
  type BackupSummary,
  lacksOlderDatasets,
  openForBackup,
  rehearseBackup,
  restoreBackup,
  saveBackup,
} from '../../program/backup/backup.ts';
import { readingBytesIn } from '../../program/backup/journals.ts';
import { kindLabel } from '../../program/operations/history.ts';
import type { RestoreProgress } from '../../program/recovery/restore/restore.ts';
import { backlogWarning } from '../../trade/operations/datasets.ts';
import { type HomeOptions, lockOf, newLockOf, secretFrom, servedOrAlone } from '../homes/unlock.ts';
import { command as commandLine, shellWord } from '../output/command-hints.ts';
import { addResult, print, printFields, printMessage, warn, warnIgnored } from '../output/output.ts';

interface BackupOptions {
  readonly backupPassphraseFd?: string;
  readonly backupPassphraseFile?: string;
}

interface SaveOptions extends HomeOptions, BackupOptions {
  readonly ciphertexts: boolean;
  readonly readings: boolean;
}

const megabytes = (bytes: number) => `${Math.ceil(bytes / 1e6)} MB`;

/** The texts for each kind of home. `holds` describes what its backup contains, and `next` tells the user what to do after a restore. */
const kinds: Readonly<Record<BackupSummary['kind'], { readonly holds: string; readonly next: (home: string) => string }>> = {
  person: {
    holds: 'your keys, trades, datasets and received data',
    next: () => 'Stop using the original home. A recovery phrase must be used on only one installation at a time.',
  },
  operator: {
    holds: "the operator's keys, including the treasury's key, and the files of the network",
    next: (home) =>
      basename(resolve(home)) === 'operator'
        ? `Use it with: vouchsafe member list --network-home ${shellWord(dirname(home))}`
        : "Move the restored home into the network's folder and name it `operator`. The operator's commands expect it there.",
  },
  pkg: {
    holds: 'everything of the PKG: its share or master secret, who has applied, and which keys it issued',
    next: (home) => `Never run the original PKG at the same time. Run this one with: ${commandLine('pkg', home)}`,
  },
  proxy: {
    holds: 'everything of the proxy: its keys and its shares; ciphertexts and proving keys unless they were left out',
    next: (home) => `Never run the original proxy at the same time. Run this one with: ${commandLine('storage-node', home)}`,
  },
  network: {
    holds: 'everything of the network in this folder: operator, PKG, and any proxies, validators and chain',
    next: (home) =>
      isNode(home)
        ? `Never run the original node again. This command starts the node, and names any further step: ${commandLine('node up', home)}`
        : `Never run the original network at the same time. Run this one with: ${commandLine('network start', home)}`,
  },
};

export async function save(file: string, options: SaveOptions): Promise<void> {
  const { ciphertexts, readings } = options;
  const store = await openForBackup(options.home, await lockOf(options));
  const readingBytes = readings ? await readingBytesIn(options.home) : 0;
  if (readingBytes > 0)
    printMessage(`The backup will hold ${megabytes(readingBytes)} of readings from your sources. To leave them out, add --no-readings.`);
  const passphrase = await readNewPassphrase(backupSecret(options, 'New passphrase for the backup: '));
  if (lacksOlderDatasets(options.home)) warn(backlogWarning);
  const { bytes, summary } = await saveBackup(store, file, passphrase, { ciphertexts, readings });
  addResult('backup save', { ...summary, file, bytes });
  printFields({ backup: file, bytes, ...contentsOf(summary) });
  print(`Check the backup now with: vouchsafe backup check ${shellWord(file)}`);
}

export async function check(file: string, options: BackupOptions): Promise<void> {
  const summary = await rehearseBackup(file, await readPassphrase(backupSecret(options, 'Passphrase of the backup: ')));
  addResult('backup check', { ...summary, file });
  printFields({ saved: new Date(summary.createdAtMs).toISOString(), bytes: summary.bytes, ...contentsOf(summary) });
  print('The backup is intact and can be restored.');
}

export async function restore(file: string, options: HomeOptions & BackupOptions & { readonly sameValidators?: boolean }): Promise<void> {
  const passphrase = await readPassphrase(backupSecret(options, 'Passphrase of the backup: '));
  const lock = await newLockOf(options, 'New passphrase for the home: ');
  const summary = await restoreBackup(file, passphrase, options.home, lock, { sameValidators: options.sameValidators });
  if (summary.kind === 'person') warnIgnored('--same-validators', options.sameValidators, "a member's home has no validators");
  addResult('backup restore', { ...summary, file, home: options.home });
  printFields({ home: options.home, bytes: summary.bytes, ...contentsOf(summary) });

  if (isNode(options.home) && (options.sameValidators || !(await canReplaceValidators(options.home))))
    printMessage(
      'The validators keep their keys, because the chain cannot replace them without this node.',
      'Make sure that the original is off for good. Then every other company must restart its node, or the validators may wait for that.',
      'Start this node only while every node that was not lost is running, because it learns the newer blocks from them.',
      `If the validators wait for another company, this command names it: ${commandLine('node status', options.home)}`,
    );
  if (summary.kind === 'network' || summary.kind === 'pkg')
    printMessage(
      `Repeat every revocation since ${new Date(summary.createdAtMs).toISOString()}, because those members may be able to trade again.`,
      'Also approve again the members who were approved after the backup. If the restore has lost recent blocks, ask all members to start Vouchsafe.',
    );
  if (summary.cancelledInvitations > 0)
    warn(`Open invitations are cancelled, because somebody may have used them since: ${summary.cancelledInvitations}. Invite again.`);
  printMessage(kinds[summary.kind].next(options.home));
}

/** Restores a home's pseudonyms, datasets and trades from the network, using the recovery phrase. */
export async function restoreIdentity(options: HomeOptions & { readonly background?: boolean }): Promise<void> {
  const { home, background: inBackground = false } = options;
  const onProgress = progressPrinter(home);
  const { report, hasPseudonyms } = await servedOrAlone(
    options,
    (running) => running.restore(inBackground, onProgress),
    async (lock) =>
      (await import('../../program/member/reopening-program.ts')).restoreAndClose({ home, lock }, { inBackground, onProgress }),
  );
  addResult('identity restore', { restored: report.restored, missing: report.missing, pending: report.pending ?? 0 });
  for (const { kind, id, state, known } of report.restored)
    print(`${kindLabel(kind)} ${id}  ${state}${known ? ' (already in this home)' : ''}`);
  for (const { what, why } of report.missing) print(`Not restored: ${what}. ${why}`);
  if (report.pending !== undefined)
    printMessage(
      `You can trade now. Older datasets left to fetch: ${report.pending}. They are fetched while this runs: ${commandLine('run', home)}`,
    );
  if (report.restored.some(({ kind }) => kind === 'subscription'))
    print(`To continue your subscriptions, see: ${commandLine('subscription found', options.home)}`);
  if (!hasPseudonyms) print(`This recovery phrase has no pseudonyms. Enrol some with: ${commandLine('identity enrol', options.home)}`);
}

/**
 * Returns a listener that prints the progress of restoring older data, once the home is usable.
 * It prints to standard error, because scripts read the report on standard output.
 */
function progressPrinter(home: string): (progress: RestoreProgress) => void {
  let last: string | undefined;
  return ({ step, done, total }) => {
    if (!step.startsWith('older-') || done === total) return;
    if (last === undefined)
      warn(
        `Your home is usable now. You may interrupt this command, and any older datasets are then fetched while this runs: ${commandLine('run', home)}`,
      );
    const line = `Restoring older ${step === 'older-datasets' ? 'datasets' : 'sales'}: ${5 * Math.floor((20 * done) / total)} %`;
    if (line !== last) warn(line);
    last = line;
  };
}

function contentsOf({ kind, documents, datasets, received, ciphertexts, readingBytes }: BackupSummary): Record<string, string | number> {
  const { holds } = kinds[kind];
  if (kind === 'person')
    return { holds, documents, datasets, received, ciphertexts, readings: readingBytes > 0 ? megabytes(readingBytes) : 'none' };
  if (kind === 'network') return { holds, ciphertexts };
  return { holds, documents, ...(kind === 'proxy' ? { ciphertexts } : {}) };
}

/**
 * Selects where the backup's passphrase is read from: a file descriptor, a file or a prompt.
 * A backup has its own passphrase, because the backup is stored apart from the home.
 */
function backupSecret({ backupPassphraseFd, backupPassphraseFile }: BackupOptions, prompt: string) {
  return secretFrom(backupPassphraseFd, '--backup-passphrase-fd', prompt, backupPassphraseFile);
}
