/**
 * Implements `vouchsafe fleet supplied ...`.
 * A customer *supplies* a machine maker's *fleet* by sending its machines' readings to the maker's table.
 * These commands show what was sent, pause, resume or end the sending, confirm it after a restore, and answer the maker's requests.
 */

import { english } from '../../base/sentence.ts';
import { statusNote } from '../../features/alarms/operations/machine-status.ts';
import { recordsAsked } from '../../features/channels/operations/messages.ts';
import { extremesOf } from '../../features/feeds/rules/template.ts';
import { pauseNote, recordsNote, type SentPeriodView, type SupplyView } from '../../features/fleets/operations/invited-fleets.ts';
import { nameKey } from '../../features/fleets/rules/invitation.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { type PausedOptions, sendsPaused } from '../feeds/paused-periods.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, fromArgument } from '../input/arguments.ts';
import { announce, answerNeeded, ask, askYesOrNo, confirms } from '../input/questions.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, alignedRows, formatMs, print, printMessage, warn } from '../output/output.ts';
import { printProgress } from '../output/progress.ts';
import { confirmWithDecision, type SinceBackupOption } from '../shares/since-backup.ts';
import { type ExportOptions, parseExport, parseRange, reportExport } from '../subscriptions/period-export.ts';
import { describeSentColumns, flagsFor, type MatchFlags, matchMachine, requireAgreement } from './machine-columns.ts';
import { findSupply } from './supply-action.ts';
import { printSupply, stopLine } from './supply-output.ts';

type MachineOptions = HomeOptions & { readonly all?: boolean };

export async function list(options: HomeOptions): Promise<void> {
  const views = await withMember(options, (call) => call('supply.refresh', {}));
  addEntries('fleet supplied list', views);
  if (views.length === 0)
    print(`You do not send data to any fleet. To accept a machine maker's invitation, run: ${command('fleet supply FILE', options.home)}`);
  for (const view of views) printSupply(view, options.home);
}

function parseMachines(fleet: string, names: readonly string[], { all = false }: MachineOptions) {
  if (all === names.length > 0) throw argumentInvalid('give either the names of machines, or --all');
  return { supply: nameArgument(fleet), machines: all ? undefined : names.map((name) => nameArgument(name)) };
}

/** Returns the fleets that a command names, each with only the named machines. */
function matchingSupplies(all: readonly SupplyView[], { supply, machines }: ReturnType<typeof parseMachines>): SupplyView[] {
  const names = machines?.map(nameKey);
  return all
    .filter(({ fleet, supplyId }) => nameKey(fleet) === nameKey(supply) || supplyId.startsWith(supply.toLowerCase()))
    .map((view) => ({ ...view, machines: view.machines.filter(({ name }) => names?.includes(nameKey(name)) ?? true) }));
}

function report(view: SupplyView, { home }: HomeOptions): void {
  addResult('fleet supplied end', view);
  printSupply(view, home);
}

export async function pause(fleet: string, names: readonly string[], options: MachineOptions): Promise<void> {
  const chosen = parseMachines(fleet, names, options);
  const view = await withMember(options, async (call) => {
    const running = matchingSupplies(await call('supply.list', {}), chosen).find(({ machines }) =>
      machines.some(({ state }) => state === 'running'),
    );
    if (running !== undefined) await announce(english(pauseNote(running.template.cadence, Date.now())), 'Pause now?');
    return call('supply.pause', chosen);
  });
  report(view, options);
}

export async function resume(fleet: string, names: readonly string[], options: MachineOptions & PausedOptions): Promise<void> {
  const chosen = parseMachines(fleet, names, options);
  const view = await withMember(options, async (call) => {
    const machines = matchingSupplies(await call('supply.list', {}), chosen).flatMap((supply) => supply.machines);
    const feeds = await call('feed.list', {});
    const isPaused = feeds.some(({ name, state }) => state === 'paused' && machines.some(({ feed }) => feed === name));
    return call('supply.resume', { ...chosen, withPaused: await sendsPaused(options, isPaused) });
  });
  report(view, options);
}

export async function end(fleet: string, names: readonly string[], options: MachineOptions): Promise<void> {
  const chosen = parseMachines(fleet, names, options);
  const view = await withMember(options, async (call) => {
    await warnOfUnconfirmed(await call('supply.list', {}), chosen);
    return call('supply.end', chosen);
  });
  report(view, options);
}

/** Says how many periods an end would keep from the maker. At a terminal, the user can then keep the machines running. */
async function warnOfUnconfirmed(all: readonly SupplyView[], chosen: ReturnType<typeof parseMachines>): Promise<void> {
  const count = matchingSupplies(all, chosen)
    .flatMap(({ machines }) => machines)
    .filter(({ state }) => state !== 'ended')
    .reduce((sum, { unconfirmed }) => sum + unconfirmed, 0);
  if (count === 0) return;
  warn(`Periods that the maker has not confirmed: ${count}. After the end, they may never arrive.`);
  if (/^no?$/i.test((await ask('End anyway? Press Enter for yes, or type no.')) ?? ''))
    throw answerNeeded('You have chosen not to end these machines.', 'Repeat the command when the maker has confirmed the periods.');
}

export async function revise(fleet: string, names: readonly string[], options: MachineOptions & { off?: boolean }): Promise<void> {
  const chosen = parseMachines(fleet, names, options);
  report(await withMember(options, (call) => call('supply.revise', { ...chosen, isOn: !options.off })), options);
  print(
    options.off
      ? 'Readings that arrive after their period was sent are not sent.'
      : "A period is sent again with its late readings, provided that the maker's table accepts replaced periods.",
  );
}

export async function status(fleet: string, options: HomeOptions & { on?: boolean; off?: boolean }): Promise<void> {
  if (options.on && options.off) throw argumentInvalid('give either --on or --off');
  if (options.on) printMessage(english(statusNote));
  const isOn = options.on ?? (options.off ? false : await askForStatus());
  report(await withMember(options, (call) => call('supply.status', { supply: nameArgument(fleet), isOn })), options);
}

async function askForStatus(): Promise<boolean> {
  warn(english(statusNote));
  return askYesOrNo(
    'Send status messages?',
    answerNeeded('You have not said whether the maker gets status messages.', 'To answer without a question, add --on or --off.'),
  );
}

export async function confirm(fleet: string, options: HomeOptions & SinceBackupOption): Promise<void> {
  const view = await withMember(options, async (call) => {
    const { supplyId: supply, machines } = await findSupply(call, fleet);
    return confirmWithDecision(machines, options, (sinceBackup) => call('supply.confirm', { supply, sinceBackup }));
  });
  report(view, options);
}

export function allowRecords(fleet: string, names: readonly string[], options: HomeOptions & { yes?: boolean }): Promise<void> {
  return withMember(options, async (call) => {
    const view = await findSupply(call, fleet);
    const chosen = names.length === 0 ? view.machines : names.map((name) => machineIn(view, name));
    const machines = chosen.filter(({ asksForRecords }) => asksForRecords).map(({ name }) => name);
    if (machines.length === 0) {
      printMessage('None of these machines waits for your agreement.');
      return report(view, options);
    }
    printMessage(english(recordsAsked), english(recordsNote));
    if (!options.yes && !(await confirms(`Record each period of ${machines.join(', ')}? Press Enter for no.`)))
      throw answerNeeded(
        'You have not agreed that each period is recorded on the chain.',
        'To agree without a question, add --yes.',
        'The periods wait on this computer.',
      );
    report(await call('supply.allowRecords', { supply: view.supplyId, machines }), options);
  });
}

/** Lets the customer choose a sensor for each column that the maker has added, or decline the column. */
export function answer(fleet: string, names: readonly string[], options: HomeOptions & MatchFlags & { from?: string }): Promise<void> {
  const fromMs = fromArgument(options.from);
  const start = fromMs === undefined ? 'now' : formatMs(fromMs);
  return withMember(options, async (call) => {
    let view = await findSupply(call, fleet);
    const { supplyId: supply, template, machines } = view;
    const chosen =
      names.length === 0 ? machines.filter(({ unanswered }) => unanswered.length > 0) : names.map((name) => machineIn(view, name));
    if (chosen.length === 0) printMessage('The maker has asked for no new column that you need to decide on.');
    for (const [index, { name: machine, source, columns: present, unanswered }] of chosen.entries()) {
      // Unlike the other column options, `--without` applies to all chosen machines.
      const flags = { ...flagsFor(index, options), without: options.without?.filter((title) => unanswered.includes(title)) ?? [] };
      const isNamed = (title: string) => options.columns?.some((text) => text === title || text.endsWith(`=${title}`));
      const isOpen = (title: string) => unanswered.includes(title) || (isNamed(title) && present.some((each) => each.title === title));
      const open = template.columns.filter(({ title }) => isOpen(title));
      if (open.length === 0) continue;
      const columns = await matchMachine(call, template, open, { supply, machine, source }, flags);
      const lines = describeSentColumns(template, machine, columns);
      const consentLines = [
        ...lines,
        "Those who can read this machine's other columns can read these too.",
        stopLine(view, machine, options.home),
      ];
      const isWithMeasurement = (title: string) =>
        open.some(
          (each) =>
            unanswered.includes(each.title) && isNamed(each.title) && extremesOf(template, each).some((extreme) => extreme.title === title),
        );
      const unnamed = columns.filter(({ title, series }) => series !== null && !isNamed(title) && !isWithMeasurement(title));
      const changes = unnamed.map(({ series, title }) => `The series "${series}" would be sent too, as "${title}".`);
      if (columns.every(({ series }) => series === null)) printMessage(...lines);
      else await requireAgreement(machine, consentLines, changes, `Send these columns of ${machine} from ${start} on?`, options);
      view = await call('supply.answer', { supply, machine, columns, fromMs });
    }
    report(view, options);
  });
}

export function machineIn({ machines, fleet }: SupplyView, typed: string) {
  const found = machines.find(({ name }) => nameKey(name) === nameKey(typed));
  if (found === undefined) throw argumentInvalid(`you supply no machine "${typed}" to the fleet "${fleet}"`);
  return found;
}

function parseSelection(fleet: string, names: readonly string[]) {
  return { supply: nameArgument(fleet), machines: names.length === 0 ? undefined : names.map((name) => nameArgument(name)) };
}

export async function listSent(fleet: string, names: readonly string[], options: ExportOptions): Promise<void> {
  const asked = { ...parseSelection(fleet, names), ...parseRange(options) };
  const items = (await withMember(options, (call) => call('supply.sent', asked))).items.toReversed();
  addEntries('fleet supplied sent', items);
  if (items.length === 0) return print('Nothing was sent.');
  for (const line of alignedRows([['period from', 'machine', 'revision', 'rows', 'sent', 'state'], ...items.map(formatRow)])) print(line);
}

function formatRow({ startMs, machine, revision, rows, sentAtMs, state, reason, isRecorded, isKept }: SentPeriodView): string[] {
  const notes = [state === 'reported' ? 'reported by the maker' : state];
  if (isRecorded) notes.push('recorded on the chain');
  if (!isKept) notes.push('readings not on this computer');
  const text = reason === null ? notes.join(', ') : `${notes.join(', ')}: ${english(reason)}`;
  return [formatMs(startMs), machine, String(revision), String(rows ?? '-'), sentAtMs === null ? '-' : formatMs(sentAtMs), text];
}

export async function exportSent(fleet: string, file: string, options: ExportOptions & { machines?: string[] }): Promise<void> {
  const asked = { ...parseSelection(fleet, options.machines ?? []), ...(await parseExport(file, options)) };
  await withMember(options, async (call) => reportExport(file, await call('supply.export', asked, { onProgress: printProgress })));
}
