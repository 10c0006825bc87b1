/**
 * Implements the `vouchsafe fleet` commands that create and manage a fleet. `fleet add` is in adding.ts.
 * A *fleet* collects the readings of many similar machines in one table of a buyer.
 * Its *template* tells the machines' owners which columns, units and conditions their data must have.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { tryParseJson } from '../../base/json.ts';
import { english, verbatim } from '../../base/sentence.ts';
import { takes } from '../../dataset/table/cut-choice.ts';
import { isTemplateFormat, templateText } from '../../features/feeds/rules/template.ts';
import { templateOfDraft } from '../../features/feeds/rules/template-draft.ts';
import { type AddedColumn, fleetOnChain, recordedPeriodsNote, replacedPeriodsNote } from '../../features/fleets/operations/fleets.ts';
import { readOwnTemplate } from '../../features/fleets/rules/own-template.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { requireLocalPath } from '../../platform/operations/destination.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { answerNeeded, confirms } from '../input/questions.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { addEntries, addResult, print, printMessage, warn } from '../output/output.ts';
import { sumField } from '../output/price-text.ts';
import { printProgress } from '../output/progress.ts';
import { type DestinationOptions, parseDestination } from '../subscriptions/destination.ts';
import { type ExportOptions, parseExport, reportExport } from '../subscriptions/period-export.ts';
import { feedArgument } from './adding.ts';
import { describeMachineCount, reportFleet } from './fleet-output.ts';
import { type DraftOptions, parseDraft, parseKind, templateLines } from './template-options.ts';

type TableOptions = HomeOptions & DestinationOptions & { checkColumns?: true; recordPeriods?: boolean; replacePeriods?: boolean };
type ChangeOptions = TableOptions & { addColumn?: string; unit?: string; text?: true; take?: string; kind?: string; extremes?: true };
type CreateOptions = TableOptions &
  DraftOptions & { yes?: true; dryRun?: true; into: string; like?: string; template?: string; out?: string };

export async function create(typed: string, options: CreateOptions): Promise<void> {
  const name = nameArgument(typed);
  const shape = await readFleetShape(name, options);
  if (options.dryRun) return;
  const out = options.out === undefined ? undefined : await templatePath(options.out, name);
  await withMember(options, async (call) => {
    reportFleet(
      await call('fleet.create', {
        name,
        ...shape,
        checkColumns: options.checkColumns,
        recordsPeriods: options.recordPeriods,
        replacesPeriods: options.replacePeriods,
        path: options.into,
        ...(await parseDestination(options)),
      }),
    );
    printMessage('', english(fleetOnChain), '');
    if (out !== undefined) await writeTemplate(call, name, out);
    print(`Invite your customers with: ${command(`fleet invite ${shellWord(name)} --list FILE --out FOLDER`, options.home)}`);
    if ((options.like ?? out) !== undefined)
      print(`Or add a machine's feed with: ${command(`fleet add ${shellWord(name)} LINK --as MACHINE`, options.home)}`);
  });
}

/** Returns what defines the fleet's columns. The user must agree to a template that was made from options. */
async function readFleetShape(name: string, options: CreateOptions) {
  const { like, template: file, dryRun, yes } = options;
  if (like !== undefined) return { like: (await feedArgument(like)).listing };
  const draft = file === undefined ? await parseDraft(name, options) : undefined;
  const template = draft ? templateOfDraft(draft) : readOwnTemplate(await textFile(file ?? '', verbatim('the template')));
  const lines = templateLines(template, draft?.columns);
  if (dryRun) {
    addResult('fleet create', { name, template: { ...template, name } });
    print(...lines);
  } else if (draft !== undefined) {
    warn(...lines, '');
    if (!yes && !(await confirms(`Create the fleet "${name}" with these columns?`)))
      throw answerNeeded('You have not agreed to these columns.', 'Change the options, or add --yes to agree without a question.');
  }
  return { template: templateText(template) };
}

/** Resolves `--out`. It refuses to overwrite a file that is not a template of this fleet. */
async function templatePath(out: string, name: string): Promise<string> {
  requireLocalPath(out);
  if (!existsSync(out)) return resolve(out);
  const found = Object(tryParseJson(await textFile(out, verbatim('the file for --out'))));
  if (isTemplateFormat(found.format) && found.name === name) return resolve(out);
  throw argumentInvalid(`the file ${out} exists, and is not a template of this fleet; choose another name for --out`);
}

async function writeTemplate(call: Call, name: string, path: string): Promise<void> {
  await call('fleet.saveTemplate', { name, path });
  addResult('fleet template', { file: path });
  print(`Send ${path} to each owner, who runs: vouchsafe feed add NAME --template FILE --source SOURCE`);
}

export async function saveTemplate(typed: string, options: HomeOptions & { out: string }): Promise<void> {
  const name = nameArgument(typed);
  const path = await templatePath(options.out, name);
  await withMember(options, (call) => writeTemplate(call, name, path));
}

export function list(options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const views = await call('fleet.list', {});
    if (views.length === 0)
      print(`No fleet yet. Create one with: ${command('fleet create NAME --example FILE --into FOLDER', options.home)}`);
    for (const view of views) print(`${view.name}  machines: ${describeMachineCount(view)}${sumField('spent', view.spent)}  ${view.into}`);
    addEntries('fleet list', views);
  });
}

export function show(name: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => reportFleet(await call('fleet.get', { name: nameArgument(name) })));
}

export function change(typed: string, options: ChangeOptions): Promise<void> {
  const name = nameArgument(typed);
  const addColumn = parseColumn(options);
  const { checkColumns, recordPeriods: recordsPeriods, replacePeriods: replacesPeriods } = options;
  return withMember(options, async (call) => {
    const destination = await parseDestination(options);
    if (Object.keys(destination).length === 0 && (addColumn ?? checkColumns ?? recordsPeriods ?? replacesPeriods) === undefined)
      throw argumentInvalid('give --into, --compact, --keep-days, --record-periods, --replace-periods, --add-column or --check-columns');
    const fleet = await call('fleet.into', { name, ...destination, addColumn, checkColumns, recordsPeriods, replacesPeriods });
    reportFleet(fleet);
    if (replacesPeriods) printMessage('', english(replacedPeriodsNote));
    if (recordsPeriods) printMessage('', english(recordedPeriodsNote));
    if (addColumn === undefined || fleet.machines.every(({ customer }) => customer !== null)) return;
    const saving = command(`fleet template ${shellWord(name)} --out FILE`, options.home);
    print('', `Send the new template to the owners whom you have not invited: ${saving}`);
  });
}

function parseColumn({ addColumn: title, unit, text, take: typed, kind, extremes }: ChangeOptions): AddedColumn | undefined {
  const take = takes.find((each) => each === typed);
  if (take !== typed) throw argumentInvalid(`--take takes mean, min, max or last, not "${typed}"`);
  if (title !== undefined)
    return { title, unit: unit ?? '', kind: parseKind(kind) ?? (text ? 'text' : 'number'), take, withExtremes: extremes };
  if ((unit ?? text ?? take ?? kind ?? extremes) !== undefined)
    throw argumentInvalid('--unit, --kind, --extremes, --text and --take need --add-column');
  return undefined;
}

export async function exportMachines(name: string, file: string, options: ExportOptions & { machines?: string[] }): Promise<void> {
  const asked = {
    name: nameArgument(name),
    machines: options.machines?.map((machine) => nameArgument(machine)),
    ...(await parseExport(file, options)),
  };
  await withMember(options, async (call) => reportExport(file, await call('fleet.export', asked, { onProgress: printProgress })));
}

export function remove(name: string, machine: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) =>
    reportFleet(await call('fleet.remove', { name: nameArgument(name), machine: nameArgument(machine) })),
  );
}

export async function dissolve(name: string, options: HomeOptions): Promise<void> {
  await withMember(options, (call) => call('fleet.dissolve', { name: nameArgument(name) }));
  addResult('fleet dissolve', { removed: true });
  print(
    `The table stays as it is. The machines' subscriptions keep receiving data. List them with: ${command('subscription list', options.home)}`,
  );
}
