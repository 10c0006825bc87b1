/** Faults that the simulator must find. Each is put into the product's code while the simulator's process loads it. */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import type { Edit } from '../canaries.ts';

interface Canary {
  readonly name: string;
  readonly edit: Edit;
  readonly options: string;
  readonly caughtAs: RegExp;
}

/** The lasting share is enough for these, so the event is a short one. */
const SEALED_FEED = '--days 1 --seed 1 --events new-price';
const SILENT_PARTNER = '--days 1 --seed 1 --events silent-partner';

export const canaries: readonly Canary[] = [
  {
    name: 'a transaction without a receipt counts as replaced',
    edit: {
      file: 'core/platform/chain/transactions/transaction-delivery.ts',
      find: 'if (++misses < MISSES_MAX) return undefined;',
      replace: 'return ++misses < MISSES_MAX ? undefined : null;',
    },
    options: '--days 2 --seed 1 --events null-receipts',
    caughtAs: /"coins add up" is violated: the delegate of \S+ has \d+ coins instead of 2/,
  },
  {
    name: 'a paid period is checked against the newest version of its feed',
    edit: {
      file: 'core/features/subscriptions/collector.ts',
      find: 'version === record.listing.version',
      replace: 'true',
    },
    options: '--days 3 --seed 78 --events corrected-feed,subscribe-again',
    caughtAs: /"paid periods are in the table" is violated: the table of \S+ for \S+ lacks day/,
  },
  {
    name: 'a subscription without deliveries counts as working',
    edit: {
      file: 'core/features/subscriptions/health-rules.ts',
      find: '{ late: 2, stopped: 6 }',
      replace: '{ late: 20, stopped: 60 }',
    },
    options: '--days 1 --seed 1 --events dead-machine',
    caughtAs: /"the health says when data does not flow" is violated: the subscription of \S+ gets no data/,
  },
  {
    name: 'a company with a wrong clock counts as working',
    edit: {
      file: 'core/network/health/abilities.ts',
      find: "({ ability: 'unable', problem })",
      replace: "(problem?.code === 'clock' ? able : { problem, ability: 'unable' })",
    },
    options: '--days 1 --seed 1 --events wrong-clock',
    caughtAs: /"a yes to switching off leaves trading alive" is violated: .*has a wrong clock/,
  },
  {
    name: 'a storage node with a full disk counts as working',
    edit: {
      file: 'core/network/health/abilities.ts',
      find: 'if (readiness?.blocker) return unable(problems.storageBlocked(',
      replace: 'if (false) return unable(problems.storageBlocked(',
    },
    options: '--days 1 --seed 1 --events full-disk',
    caughtAs: /"a yes to switching off leaves trading alive" is violated: .*has a full disk/,
  },
  {
    name: 'the status hides that too few storage nodes take files',
    edit: { file: 'core/network/health/verdict.ts', find: 'storage < 0 && problems.noStorage', replace: 'false' },
    options: '--days 1 --seed 1 --events full-disk',
    caughtAs: /"the status says when trading is impossible" is violated: .*has a full disk/,
  },
  {
    name: 'a disk counts as working although its test write fails',
    edit: { file: 'core/platform/system/disk-probe.ts', find: 'return this.#failure === null;', replace: 'return true;' },
    options: '--days 1 --seed 1 --events read-only-disk',
    caughtAs: /"each status names the fault of a quiet node" is violated: \S+ calls \S+ working/,
  },
  {
    name: 'a period that a restore has lost is not recorded again',
    edit: {
      file: 'core/program/recovery/reconciliation/step-back.ts',
      find: 'new Set(Object.values(comparisons))',
      replace: '[compareRequests, comparePurchases]',
    },
    options: '--days 1 --seed 1 --events restore-all',
    caughtAs: /"lost payments are repeated or listed" is violated: \S+ has not paid again/,
  },
  {
    name: 'a period of a sealed feed is uploaded without a seal',
    edit: {
      file: 'core/trade/rules/datasets/dataset-workflow.ts',
      find: 'clock, random, transfer } = ports;',
      replace: `clock, transfer, random } = ports;
        const sealingOf = () => undefined;
        work = { ...work, payloadBytes: (await files.commit(work, transfer)).payloadBytes };`,
    },
    options: SEALED_FEED,
    caughtAs: /"no sealed dataset is uploaded without its seal" is violated: the operator reads/,
  },
  {
    name: 'anybody who knows the listing can derive the partner key',
    edit: {
      file: 'core/features/listings/rules/share-rules.ts',
      find: "privateKey, 'partner-key'",
      replace: "Buffer.from(listingId), 'partner-key'",
    },
    options: SEALED_FEED,
    caughtAs: /"a box opens only for the partner" is violated: a box opens for \S+, who is not the partner/,
  },
  {
    name: 'a sealed offer claims its columns',
    edit: {
      file: 'core/features/listings/rules/delivery.ts',
      find: "listing.admits === 'link' ? [] : listing.columns",
      replace: 'listing.columns',
    },
    options: SEALED_FEED,
    caughtAs: /"the chain shows nothing unproved of a sealed share" is violated: the chain shows a unit/,
  },
  {
    name: 'an ended partner still gets boxes',
    edit: { file: 'core/features/listings/rules/share-rules.ts', find: '=> !hasShareEnded(newest, share.shareId)', replace: '=> true' },
    options: SILENT_PARTNER,
    caughtAs: /"only partners get shared data" is violated: \S+ has an offer for a share that has ended/,
  },
  {
    name: 'the judges refund a silent sale',
    edit: { file: 'core/trade/judge/complaints.ts', find: 'ok: true, isUnseen: true', replace: "ok: false, step: 2, reason: 'sealed'" },
    options: SILENT_PARTNER,
    caughtAs: /"coins add up" is violated: owner-1 has/,
  },
  {
    name: 'a restored owner cannot confirm its partner again',
    edit: {
      file: 'core/features/shares/selling/shares.ts',
      find: 'confirmed = { partner, epoch,',
      replace: 'confirmed = share.confirmed ?? { partner, epoch,',
    },
    options: '--days 1 --seed 7 --events backup',
    caughtAs: /"the sealed share survives" is violated: owner-1 sees the lasting share as .*restored/,
  },
  {
    name: 'an overheated period of an invited machine counts as met',
    edit: { file: 'core/features/feeds/rules/template-check.ts', find: 'outside === undefined', replace: 'true' },
    options: '--days 1 --seed 1 --events overheated-machine',
    caughtAs: /"no invited period is doubled, wrong or set back" is violated: the table has these rows .*"template_check":"met"/,
  },
  {
    name: 'late readings are sent although the customer has switched that off',
    edit: { file: 'core/features/feeds/selling/revision-queue.ts', find: 'isTaken && feed.revises === true', replace: 'isTaken' },
    options: '--invited --days 1 --seed 1 --events late-readings',
    caughtAs: /"an invited machine sends only what was agreed" is violated: \S+ has sent these rows/,
  },
  {
    name: 'a lost message is never repeated',
    edit: { file: 'core/features/channels/rules/sender-rules.ts', find: "if (presence === 'all') return", replace: 'return' },
    options: '--invited --days 1 --seed 1 --events lost-messages',
    caughtAs: /"each invited period is in the table once" is violated: the table has these rows for day 0 of \S+ \[\]/,
  },
  {
    name: 'a status leaves out rows that arrive late',
    edit: {
      file: 'core/features/fleets/status/reporting/machine-status.ts',
      find: 'if (firstMs === undefined) return [recent];',
      replace: 'return [recent];',
    },
    options: '--alarms --seed 1 --events honest/slow-clock',
    caughtAs: /"an honest host brings each alarm" is violated: .*slow-clock/,
  },
  {
    name: 'a machine with a dead sensor counts as running',
    edit: {
      file: 'core/features/fleets/status/reporting/machine-status.ts',
      find: 'isSilent({ ...flow, limitMs }, nowMs, calendar)',
      replace: 'false',
    },
    options: '--alarms --seed 1 --events honest/dead-sensor',
    caughtAs: /"a machine in trouble is never working" is violated: .*dead-sensor/,
  },
  {
    name: 'a fault code counts as a reading',
    edit: { file: 'core/features/fleets/status/reporting/machine-status.ts', find: 'fitsInColumn(column, last)', replace: 'true' },
    options: '--alarms --seed 1 --events honest/absurd-sensor',
    caughtAs: /"a machine in trouble is never working" is violated: .*absurd-sensor/,
  },
  {
    name: 'a state that rests counts as a dead sensor',
    edit: {
      file: 'core/features/fleets/status/reporting/machine-status.ts',
      find: 'Math.max(flow.limitMs, UNCHANGED_MS_MAX)',
      replace: 'flow.limitMs',
    },
    options: '--alarms --seed 1 --events honest/cycling',
    caughtAs: /"a healthy machine is working" is violated: .*cycling has an alarm/,
  },
  {
    name: 'a withheld period counts as an idle one',
    edit: { file: 'core/features/subscriptions/findings.ts', find: 'record.awaited ?? []', replace: '[]' },
    options: '--alarms --seed 1 --events withheld-period-no-status/peak',
    caughtAs: /"a machine in trouble is never working" is violated: .*no-status\/peak/,
  },
  {
    name: 'withheld status messages count as turned off',
    edit: { file: 'core/features/alarms/machine-watch.ts', find: 'record.statusPromise?.isOn', replace: 'false' },
    options: '--alarms --seed 1 --events withheld-statuses/late-peak',
    caughtAs: /"a machine in trouble is never working" is violated: .*withheld-statuses/,
  },
  {
    name: 'only a letter ends a pause',
    edit: { file: 'core/features/fleets/customers/customer.ts', find: "if (state !== 'paused') return state;", replace: 'return state;' },
    options: '--alarms --seed 1 --events withheld-letter/paused',
    caughtAs: /"a pause ends when periods arrive" is violated/,
  },
];

const urlOf = ({ file }: Edit) => new URL(`../../../${file}`, import.meta.url);

export function editedSource(edit: Edit): string {
  const pieces = readFileSync(urlOf(edit), 'utf8').split(edit.find);
  if (pieces.length !== 2) throw new Error(`${edit.file} must match the pattern once, but has ${pieces.length - 1} matches: ${edit.find}`);
  return pieces.join(edit.replace);
}

export function installEdit(edit: Edit): void {
  const source = editedSource(edit);
  registerHooks({ load: (url, context, next) => (url === urlOf(edit).href ? { ...next(url, context), source } : next(url, context)) });
}
