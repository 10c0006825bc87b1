/**
 * Produces health warnings (findings) for the operator if the ledger, the validators' database of blocks, is being upgraded or was damaged.
 */
import { join } from 'node:path';
import { say } from '../../base/sentence.ts';
import { ledgerNotesIn } from '../../platform/ledger/ledger-notes.ts';
import type { Finding } from '../operations/network-health.ts';
import { findingOf, type Problem } from './problems.ts';

const upgrading = (percent: number): Problem => ({
  code: 'ledger-upgrading',
  what: say`The ledger is being upgraded for this version (${percent} % done). The validators start afterwards.`,
  remedy: say`Keep Vouchsafe running. After an interruption, the upgrade continues at the next start.`,
});

const damaged = (path: string): Problem => ({
  code: 'ledger-damaged',
  what: say`A damaged ledger was moved to ${path}. While that folder exists, new damage stops the validators.`,
  remedy: say`Check the disk. Delete that folder once the validators have caught up.`,
});

export function ledgerFindings(folder: string): Finding[] {
  const notes = ledgerNotesIn(folder);
  const found = notes.damaged.map((path) => damaged(join(folder, path)));
  if (notes.upgradePercent !== null) found.push(upgrading(notes.upgradePercent));
  return found.map((problem) => findingOf(problem, 'warning'));
}
