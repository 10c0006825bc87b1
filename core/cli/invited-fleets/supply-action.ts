/**
 * Implements `vouchsafe fleet supply`, with which a customer accepts a machine maker's invitation to send readings to the maker's *fleet*,
 * one table for all machines. The command first checks the code that the maker gives by phone, which shows that the invitation is genuine.
 * It then joins the network if needed, and adds the customer's machines.
 */

import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { type Hex, utf8 } from '../../base/bytes.ts';
import { english, verbatim } from '../../base/sentence.ts';
import { type SupplyView, supplyProblems } from '../../features/fleets/operations/invited-fleets.ts';
import { fleetInvitationIn, makerCode, nameKey, readFleetInvitation, requireMakerCode } from '../../features/fleets/rules/invitation.ts';
import { isMachineName } from '../../features/fleets/rules/letters.ts';
import { MACHINE_NAME_MAX } from '../../features/fleets/rules/limits.ts';
import type { SharePlanView } from '../../features/shares/operations/shares.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { NETWORK_INVITATION_EXTENSION } from '../../platform/rules/membership/admission.ts';
import { isSameCode } from '../../platform/rules/network/signer-code.ts';
import { writeFileAtomically } from '../../platform/system/atomic-file.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { showSeries } from '../feeds/template-columns.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, fromArgument } from '../input/arguments.ts';
import { warnIfTyped } from '../input/ignored-options.ts';
import { answerNeeded, ask, canAsk, confirms } from '../input/questions.ts';
import { join } from '../member/person-actions.ts';
import { mustJoin } from '../member/standalone-home.ts';
import { command, shellWord, whileRunning } from '../output/command-hints.ts';
import { addResult, formatMs, print, printMessage, setExitCode, warn } from '../output/output.ts';
import { workingDelegate } from '../shares/invitation-actions.ts';
import { limitLines } from '../shares/share-output.ts';
import { changeLines, describeSentColumns, flagsFor, type MatchFlags, matchMachine, requireAgreement } from './machine-columns.ts';
import { downloadLines, invitationLines, printSupply, stopLine, termsLines } from './supply-output.ts';

type TextOption = 'code' | 'source' | 'from' | 'name' | 'delegate' | 'out';

interface SupplyOptions extends HomeOptions, MatchFlags, Partial<Record<TextOption, string>> {
  readonly machine?: string[];
  readonly past?: boolean;
  readonly dryRun?: boolean;
  readonly contact: string;
}

export async function supply(typed: string, given: SupplyOptions): Promise<void> {
  if ((given.delegate === undefined) !== (given.out === undefined)) throw argumentInvalid('--delegate and --out go together');
  if (given.machine !== undefined && given.source === undefined) throw argumentInvalid('--machine needs --source');
  if (given.dryRun && (given.machine?.length ?? 0) > 1) throw argumentInvalid('--dry-run takes one machine');
  const fromMs = fromArgument(given.from);
  const isFile = typed.endsWith(`.${NETWORK_INVITATION_EXTENSION}`) || (existsSync(typed) && !statSync(typed).isDirectory());
  const invitation = isFile ? await textFile(typed, verbatim('the invitation')) : undefined;
  const options = { ...given, isNewHome: invitation !== undefined && (await mustJoin(given.home)) };
  if (!options.isNewHome) warnIfTyped(['--name', '--contact'], 'you have joined the network already');
  if (!isFile) warnIfTyped(['--code'], 'it applies only to an invitation file');

  if (invitation !== undefined && options.isNewHome) {
    const { from = null, invitee = null, template, fleet, admission } = readFleetInvitation(invitation);
    const lines = invitationLines({ ...fleet, from, invitee, template });
    if (options.dryRun) {
      if (options.code !== undefined) requireMakerCode(fleet.maker, options.code);
      addResult('fleet supply', { fleet: template.name, maker: fleet.maker, from, invitee, template, terms: fleet.terms });
      return print(
        ...lines,
        `There is no home in ${options.home}. Without --dry-run, this command makes one, and joins the maker's network.`,
      );
    }
    printMessage(...lines);
    const code = options.code ?? (await askForCode(fleet.maker));
    requireMakerCode(fleet.maker, code);
    // An admission, which is the operator's advance approval, grants both roles. Without one, apply only for the role that the fleet needs.
    await join({ ...options, network: typed, networkCode: code, roles: admission ? ['owner', 'buyer'] : ['owner'] }, { forShare: true });
    if (code !== undefined) options.code = code;
  }

  await withMember(options, async (call) => {
    let view = invitation === undefined ? await findSupply(call, typed) : await accept(call, invitation, options);
    addResult('fleet supply', view);
    if (options.delegate !== undefined) return handOver(call, view, options);
    const problem = options.dryRun ? undefined : supplyProblems[view.state];
    if (problem === undefined && options.source !== undefined && view.obstacle === null)
      view = await addMachines(call, view, { ...options, source: nameArgument(options.source), fromMs, invitation });
    if (options.dryRun) return;
    printSupply(view, options.home);
    if (problem !== undefined && (view.state !== 'joining' || options.source !== undefined)) setExitCode(1);
    if (view.state !== 'taken' && view.state !== 'withdrawn') print(...nextSteps(view, options));
  });
}

/**
 * Asks for the maker's code, and returns the last one typed. After a wrong code it asks again, because the sender is still on the phone.
 */
async function askForCode(maker: Hex): Promise<string | undefined> {
  let code =
    (await ask(
      'To check that this invitation is genuine, call its sender at a number that you already know, and ask for the code. What is the code?',
    )) || undefined;
  while (code !== undefined && !isSameCode(code, makerCode(maker))) {
    const again = await ask('That code does not match this invitation. Did you mistype it? Type the code again, or press Enter to stop.');
    if (!again) break;
    code = again;
  }
  return code;
}

/** Finds a supplied fleet by name or id. It first fetches the maker's latest message, which may ask for a new column. */
export async function findSupply(call: Call, typed: string): Promise<SupplyView> {
  const [view] = await call('supply.refresh', { supply: nameArgument(typed) });
  return view as SupplyView;
}

async function accept(call: Call, invitation: string, options: SupplyOptions & { readonly isNewHome: boolean }): Promise<SupplyView> {
  const { needsCode, ...seen } = await call('supply.inspect', { invitation, code: options.code });
  if (options.dryRun) {
    print(...invitationLines(seen));
    return seen;
  }
  const mustAsk = needsCode && options.code === undefined;
  if (mustAsk) printMessage(...invitationLines(seen));
  const { fleet, admission } = readFleetInvitation(invitation);
  const code = mustAsk ? await askForCode(fleet.maker) : options.code;
  if (needsCode) requireMakerCode(fleet.maker, code);
  const view = await call('supply.accept', { invitation, code, viaDelegate: options.delegate !== undefined });
  if (view.state !== 'joining' || admission === undefined || options.isNewHome) return view;
  await call('identity.addAdmission', { admission });
  return findSupply(call, view.supplyId);
}

/** Writes an invitation for one of the customer's delegates (a home on an unattended computer), which then supplies the fleet. */
async function handOver(call: Call, { supplyId }: SupplyView, options: SupplyOptions): Promise<void> {
  const path = resolve(options.out ?? '');
  if (existsSync(path) && fleetInvitationIn(await textFile(path, verbatim('the file for --out')))?.mandate === undefined)
    throw argumentInvalid(`the file ${path} exists, and is not an invitation for a delegate; choose another name for --out`);
  const delegate = await workingDelegate(call, options.delegate);
  const { invitation } = await call('supply.handOver', { supply: supplyId, delegate: delegate.address });
  await writeFileAtomically(path, utf8(invitation));
  addResult('fleet supply', { file: path });
  print(`In the home of the delegate "${delegate.name}", run: vouchsafe fleet supply ${shellWord(path)} --source SOURCE`);
}

type Adding = SupplyOptions & { readonly source: string; readonly fromMs: number | undefined; readonly invitation: string | undefined };

async function addMachines(call: Call, accepted: SupplyView, options: Adding): Promise<SupplyView> {
  const { source, dryRun, yes } = options;
  let view = accepted;
  await requireReadings(call, view, options);
  const names = options.machine ?? (yes ? [] : await askForMachines(call, source));
  if (names.length === 0)
    throw answerNeeded('You have not said which machines should send data.', 'Add --machine with your name for each machine.');
  const asksPast = canAsk() && !yes && !dryRun && options.fromMs === undefined && !options.past;
  const sendsPast =
    options.past || (asksPast && (await confirms('Also send the earlier readings that the source has stored? Press Enter for no.')));
  const fromMs = sendsPast ? 0 : options.fromMs;
  const named = { supply: view.supplyId, source };
  const alreadyAdded = 'the machine is added already. To change what it sends, use `fleet supplied correct`';
  const unaccepted = dryRun ? { invitation: options.invitation } : {};

  for (const [index, machine] of names.map((name) => nameArgument(name)).entries()) {
    const flags = flagsFor(index, options);
    const isSupplied = view.machines.some(({ name, state }) => nameKey(name) === nameKey(machine) && state !== 'ended');
    if (isSupplied && flags.columns === undefined) {
      printMessage(`You have already added the machine ${machine}.`);
      if (index === 0) warnIfTyped(['--unit', '--without', '--difference'], alreadyAdded);
      if (names.length === 1) warnIfTyped(['--past', '--from'], alreadyAdded);
      continue;
    }
    const columns = await matchMachine(call, view.template, view.template.columns, { ...named, ...unaccepted, machine }, flags);
    const choice = { ...named, machine, columns, fromMs };
    const plan = await call('supply.plan', { ...choice, ...unaccepted });
    if (isSupplied) continue;
    const lines = [
      ...describeSentColumns(view.template, machine, columns),
      ...planLines(plan),
      ...(index === 0 ? [...commonLines(view, plan), ...downloadLines(view)] : []),
      stopLine(view, machine, options.home),
    ];
    const changes = plan.changes.map((change) => english(change));
    if (dryRun) {
      print(...lines, ...changeLines(changes));
      addResult('fleet supply', { plan: { ...plan, columns } });
      break;
    }
    await requireAgreement(machine, lines, changes, `Start sending the data of ${machine}?`, options);
    view = await call('supply.add', { ...choice, acceptChanges: changes.length > 0 });
    addResult('fleet supply', view);
  }
  return view;
}

/** Throws if the home lacks the named source (a connection to a machine), as a newly created home does. */
async function requireReadings(call: Call, view: SupplyView, { source, home, dryRun }: Adding): Promise<void> {
  if ((await call('source.list', {})).some(({ name }) => name === source)) return;
  throw new AppError('SOURCE_UNKNOWN', {
    what: `There is no source "${source}" in this home.`,
    consequence: dryRun ? 'Nothing was changed.' : `The invitation to "${view.fleet}" is accepted, but no machine is added.`,
    remedy: `Add the source with ${command(`source add ${shellWord(source)} ADDRESS`, home)}, and start vouchsafe run. When its first readings have arrived, repeat this command.`,
  });
}

async function askForMachines(call: Call, source: string): Promise<string[]> {
  if (!canAsk()) return [];
  const { items } = await call('source.series', { name: source });
  if (items.length === 0)
    throw answerNeeded(`The source "${source}" has no readings yet.`, 'Try again when its first readings have arrived.');
  showSeries(source, items);
  for (;;) {
    const answer = await ask(
      'Which machines should send data? Type your names for them, with commas between them. The maker sees these names.',
    );
    const names = (answer ?? '').split(',').flatMap((name) => name.trim() || []);
    const invalid = names.find((name) => !isMachineName(name));
    if (invalid === undefined) return names;
    warn(`"${invalid}" cannot be a machine's name. It has at most ${MACHINE_NAME_MAX} visible characters, and no slash.`);
  }
}

function planLines({ fromMs, warnings }: SharePlanView): string[] {
  return [
    ...(fromMs === null ? [] : [`Readings from before ${formatMs(fromMs)} are not sent.`]),
    ...warnings.map((warning) => english(warning)),
  ];
}

/** Returns the lines that apply to all machines: who can read the data, the terms of use, and what becomes public. */
function commonLines({ terms }: SupplyView, plan: SharePlanView): string[] {
  const becomesPublic = plan.becomesPublic.map((sentence) => `  ${english(sentence)}`);
  return [english(plan.readers.text), ...termsLines(terms), 'What becomes public:', ...becomesPublic, ...limitLines(plan)];
}

function nextSteps({ reference, fleet, machines, state, obstacle }: SupplyView, { home }: HomeOptions): string[] {
  const adding = command(`fleet supply ${shellWord(reference)} --source SOURCE`, home);
  const names = machines.flatMap((machine) => (machine.state === 'ended' || machine.refusal !== null ? [] : machine.name));
  const hasJoined = supplyProblems[state] === undefined && obstacle === null;
  const success = hasJoined ? ['', `You have joined the fleet "${fleet}"${names.length > 0 ? ` with ${names.join(', ')}` : ''}.`] : [];
  if (names.length > 0)
    return [
      ...success,
      ...whileRunning('The machines deliver', home),
      `See their deliveries with: ${command('fleet supplied list', home)}`,
      `Add another machine with: ${adding}`,
    ];
  return [
    ...success,
    'No readings are sent until you add a machine. Next:',
    `  1. Connect your machines: ${command('source add SOURCE ADDRESS', home)}`,
    `  2. Collect their readings, also after a restart: ${command('service install', home)}`,
    `     For a short trial, leave this running instead: ${command('run', home)}`,
    `  3. Choose what to send: ${adding}`,
  ];
}
