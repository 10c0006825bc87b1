/**
 * Defines `vouchsafe dataset ...`, the commands with which an owner imports files, and publishes and manages the resulting datasets.
 * Each implementation is loaded only when its command runs. To resume an interrupted command, the user runs it again.
 */

import { Command, Option } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { homeVariableOnlyIf } from '../input/shared-options.ts';
import { lazyActions } from '../lazy-actions.ts';

const datasetActions = lazyActions(() => import('./dataset-actions.ts'));
const deletionActions = lazyActions(() => import('./deletion-actions.ts'));
const importActions = lazyActions(() => import('./import-actions.ts'));
const presetActions = lazyActions(() => import('./preset-actions.ts'));
const updateActions = lazyActions(() => import('./update-actions.ts'));
const watchActions = lazyActions(() => import('./watch-actions.ts'));

const filesHelp =
  'the files to combine into one table: CSV, other text, Excel, Parquet or JSON, also in folders, ZIP or gzip; use - for standard input';

const acceptAssumedHelp = 'take the suggestion for each question, and accept each loss; never chooses a time zone';

const onDataset = (parent: Command, name: string, description: string) =>
  homeCommand(parent, name, description).argument('<dataset>', 'id of the dataset');

/** Adds the options that control how a file is parsed. */
function readAs(command: Command): Command {
  return command
    .optionsGroup('Where the table is in the file:')
    .option('--encoding <name>', 'encoding of a text file, such as utf-8, utf-16le or windows-1252')
    .option('--delimiter <character>', 'the character between cells; use "tab" for tabs, or "space" for aligned columns')
    .option('--sheet <name>', 'name or number of a sheet, or name of a list in a JSON file')
    .option('--range <cells>', 'read only these cells or lines, with the header: B3:F200, B3:F or 3:200')
    .option(
      '--table <which>',
      'if the file has several tables below each other: "all" joins them, a number picks one, and "none" reads all rows as one table',
    )
    .option(
      '--side-by-side <which>',
      'if the file has tables side by side, each with its own times: "all" joins them, a number picks one, and "none" reads them as one table',
    )
    .option('--data-line <line>', 'the line of the first row of data')
    .option('--header-line <line>', 'the line with the names of the columns, or none')
    .option('--units-line <line>', 'the line with the units, or none')
    .option('--shift-names <columns>', 'move the names to the right, or left if negative; 0 puts the first name above the first cell')
    .option('--skip-damaged', 'skip lines with too few or too many cells, an open quote or an invalid time')
    .option(
      '--short-rows <columns...>',
      'which columns the rows with too few cells lack: their names, or "last"; "skip" leaves such rows out',
    )
    .option(
      '--overlap <which>',
      'if several files cover the same time: "sensors" if they hold different sensors, "correction" if the later file corrects the earlier one, or "keep" to keep all rows',
    )
    .optionsGroup('Times:')
    .option('--time-pattern <pattern>', 'how times are written, such as "DD.MM.YYYY HH:mm:ss.SSS"; SSS is milliseconds, and fff a fraction')
    .option('--time <columns...>', 'names or numbers of the date and time columns, or "none"')
    .option('--start <time>', 'start time for a column of elapsed times, such as 2026-01-30T08:00:00')
    .option('--interval <length>', 'for rows without times: the time between two rows from --start on, such as 10ms or 50Hz')
    .option('--zone <zone>', 'time zone for times without one, such as Europe/Berlin or +01:00')
    .option('--offset-column <column>', "the column that gives each row's offset from UTC")
    .option(
      '--repeated-hour <which>',
      'when the clocks go back, one hour occurs twice; say whether unclear times in that hour are "summer" or "standard" time',
    )
    .option('--dates <order>', 'day-first, month-first or year-first, if the file is ambiguous')
    .option(
      '--clock <reading>',
      'how to read times that step backwards: as-written, midnight-ends-day, late-date, early-date, twelve-hour, swapped-date, changing-order or unpadded-milliseconds',
    )
    .option(
      '--burst <number>',
      'if the file holds several bursts (short runs of fast samples), read only this one, so that its times stay exact',
    )
    .optionsGroup('Sensors and quality marks:')
    .option('--sensor <columns...>', 'the columns that identify the sensor of each row, or "none" to keep the rows as they are')
    .option('--value <column>', 'the column with the readings, when using --sensor')
    .option(
      '--split <columns...>',
      'the columns that say which machine a row belongs to, or "none"; each machine then gets its own set of columns',
    )
    .option('--quality <columns...>', 'the columns that mark values as good or bad, or "none"')
    .option('--code <code=meaning...>', 'say whether a code in a quality column marks a value as good or as bad')
    .optionsGroup('Values and units:')
    .option('--kind <column=kind...>', 'type of a column or sensor: number or text')
    .option('--unit <column=unit...>', 'unit of a column or sensor; the numbers are not changed', [])
    .option(
      '--outliers <column=choice...>',
      'how to treat doubtful values or times of a column: "missing" makes them gaps, and "reading" keeps them',
    )
    .option('--factors <how>', 'how a row of factors above the data applies to the numbers: divide, multiply or ignore')
    .option('--cell-values <which>', 'if a workbook shows numbers in thousands or millions, read them as shown or as stored')
    .option('--decimal-mark <mark>', 'whether numbers have a decimal point, a decimal comma or both, if the file is ambiguous')
    .option('--reading <texts...>', 'values to keep as readings although they look like missing values', [])
    .option('--missing <texts...>', 'values to treat as missing in number columns', [])
    .optionsGroup('');
}

function addInspect(dataset: Command): void {
  readAs(dataset.command('inspect').description('show the contents of files and how they would be imported; writes nothing'))
    .argument('<files...>', filesHelp)
    .option(
      '--home <folder>',
      'your home folder, in which to look for saved import settings (a preset) that fit the file; VOUCHSAFE_HOME is used only with --preset',
    )
    .option('--passphrase-fd <number>', 'read the passphrase of the home from this file descriptor')
    .option('--preset <name>', 'read the file with the import settings that you saved under this name')
    .hook(
      'preAction',
      homeVariableOnlyIf(({ preset }) => preset !== undefined),
    )
    .action(importActions.inspect);
}

function updateCommand(dataset: Command, mode: 'add' | 'correct' | 'replace', description: string): Command {
  return readAs(homeCommand(dataset, mode, description))
    .argument('<dataset>', 'id of any version of the dataset; the new version follows the newest')
    .argument('<files...>', 'the new files, as for `dataset import`')
    .option('--accept-assumed', acceptAssumedHelp)
    .option('--dry-run', 'show what would be added and changed, and import nothing')
    .option('--columns <names...>', 'import only these columns and the time column')
    .option('--rename <column=name...>', 'give a column or sensor another name')
    .option('--match <new=old...>', 'a renamed heading, and the heading in the earlier files')
    .option('--preset <name>', "take the settings from a preset, instead of those of the dataset's last import")
    .option('--new-settings', "ignore the settings of the dataset's last import")
    .action((datasetId, files, options) => updateActions.update(mode, datasetId, files, options));
}

function addCut(dataset: Command): void {
  onDataset(dataset, 'cut', 'copy chosen columns and rows into a new dataset (a part), which does not include the original file')
    .option('--columns <names...>', 'names or numbers of the columns to keep; the time column is always included')
    .option('--from <time>', 'the start of the period, which is included; a time without a zone is in the zone of the dataset')
    .option('--until <time>', 'stop just before this time, or at the end of this date')
    .option('--to <time>', 'like --until, but only for a date with a time of day')
    .option(
      '--every <length>',
      'combine the readings into one row per interval of this length, such as 30s, 15min, 1h or 1d; intervals count from midnight; needs --take',
    )
    .option('--take <which>', 'how to combine the readings of each interval: mean, min, max or last')
    .option('--round <column=places...>', 'round a column to this many decimal places; -1 rounds to tens')
    .option('--rename <old=new...>', 'give a column another name')
    .option('--name <name>', 'name of the part (default: the name of its source, and its days)')
    .action(async (datasetId, options) => (await import('./cut-action.ts')).cut(datasetId, options));
}

export function datasetCommand(): Command {
  const dataset = new Command('dataset').description('import files as datasets, and publish, cut or delete them');
  addInspect(dataset);
  readAs(homeCommand(dataset, 'import', 'import files; works offline unless you use --for'))
    .argument('<files...>', filesHelp)
    .option(
      '--columns <names...>',
      'import only these columns and the time column; if several columns have the same name, pick one with its number, as in "(column 5)"',
    )
    .option('--rename <column=name...>', 'give a column or sensor another name; if names are equal, use the number of the column')
    .option('--no-original', 'keep only the table in your home, without the original file, which `dataset save` needs')
    .option('--preset <name>', 'take the file settings, units and columns from a preset; other options override the preset')
    .option('--save-preset <name>', 'save the file settings, units and columns as a preset for files with the same header')
    .option('--accept-assumed', acceptAssumedHelp)
    .option('--for <request>', "id of a buyer's request; columns that have no unit in the file get their units from that request")
    .option('--name <name>', 'name of the dataset (default: the file name, or what the file names share)')
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) owns the dataset, by number', '0')
    .action(importActions.importFiles);
  updateCommand(dataset, 'add', 'make a new version of a dataset that also holds the readings of further files').option(
    '--accept-changes',
    'add the files even if that changes, removes or overlaps earlier readings',
  );
  updateCommand(dataset, 'correct', 'make a new version of a dataset in which the files replace the readings of the same times').option(
    '--accept-changes',
    'correct even if that removes readings or changes units',
  );
  updateCommand(dataset, 'replace', 'make a new version of a dataset that holds only the new files')
    .option('--original', 'keep the original file in your home (default: as in the version before)')
    .option('--no-original', 'keep only the table in your home');
  addCut(dataset);
  onDataset(dataset, 'publish', 'prepare a dataset for sale: encrypt and upload its table, and record its fingerprint on the blockchain')
    .option('--proofs', 'also prove the readings of all columns now, so that later offers are faster')
    .option('--no-proofs', 'prove readings only when an offer needs them, which is the default')
    .addOption(zoneOption())
    .addOption(repeatedHourOption())
    .action(datasetActions.publish);
  onDataset(dataset, 'pause', 'pause a dataset that is being published; run `dataset publish` to continue').action(datasetActions.pause);
  onDataset(dataset, 'copy', "copy a dataset, and fill in its missing units from a buyer's request")
    .requiredOption('--for <request>', 'id of the request')
    .action(datasetActions.copy);
  onDataset(dataset, 'discard', 'delete a dataset that is not recorded on the chain; the file that you imported stays').action(
    deletionActions.discard,
  );
  addTidyingCommands(dataset);
  for (const name of ['confirm-units', 'confirm-gaps'] as const)
    onDataset(dataset, name, 'confirm that an old version has imported the units and readings of a dataset rightly').action(
      (text, options) => datasetActions.confirm(name, text, options),
    );
  onDataset(dataset, 'save', 'save a copy of the original file from which a dataset was imported')
    .argument('<file>', 'the new file')
    .action(datasetActions.save);
  homeCommand(dataset, 'list', 'list your datasets and their states')
    .addOption(new Option('--archived', 'list the archived datasets instead').conflicts('deleted'))
    .option('--deleted', 'list the deleted datasets instead, and show which storage nodes have confirmed the deletion')
    .addOption(
      new Option('--readers <group>', 'list only the datasets that this group can read something of, as `dataset show` explains')
        .choices(['recipients', 'on-offer', 'unsold', 'members', 'operator', 'nobody'])
        .conflicts('deleted'),
    )
    .action(async (options) => (await import('./dataset-list-action.ts')).listDatasets(options));
  onDataset(dataset, 'show', 'show the file, the columns and the state of a dataset').action(datasetActions.show);
  homeCommand(dataset, 'quality', 'check a dataset or a purchase for stuck sensors, spikes and holes, and find a part without them')
    .argument('[dataset]', 'id of the dataset')
    .option('--purchase <offer>', 'check the data that you bought with this offer instead')
    .action(async (datasetId, options) => (await import('./quality-action.ts')).quality(datasetId, options));
  onDataset(dataset, 'history', 'list the recorded events of a dataset and its offers, oldest first').action(datasetActions.history);
  const watch = dataset.command('watch').description('watch a folder, so that "vouchsafe run" imports its new files');
  homeCommand(watch, 'start', 'choose the folder; files that are in it already are left alone until they change')
    .argument('<folder>', 'the folder to watch')
    .option('--wait <seconds>', 'how long a file must stay unchanged before it is imported (initially 60)')
    .option('--upload', 'also publish each new dataset: upload its encrypted table, and record it on the blockchain')
    .option('--no-upload', 'only import the files, which is how a new folder starts')
    .action(watchActions.start);
  homeCommand(watch, 'show', 'show the folder and what became of its files').action(watchActions.show);
  homeCommand(watch, 'stop', 'stop watching the folder; its datasets are kept').action(watchActions.stop);
  const preset = dataset.command('preset').description('manage presets: saved import settings for files with the same header');
  homeCommand(preset, 'list', 'list your presets').action(presetActions.listPresets);
  homeCommand(preset, 'remove', 'delete a preset; datasets that were imported with it are kept')
    .argument('<name>', 'name of the preset')
    .action(presetActions.removeNamed);
  homeCommand(preset, 'save', 'save a preset as a file, to give it to a colleague')
    .argument('<name>', 'name of the preset')
    .argument('<file>', 'the new file')
    .action(presetActions.saveFile);
  homeCommand(preset, 'load', 'add the preset from a file to your presets')
    .argument('<file>', 'a file from `dataset preset save`, or from the app')
    .action(presetActions.loadFile);
  return dataset;
}

function addTidyingCommands(dataset: Command): void {
  onDataset(
    dataset,
    'delete',
    'delete a dataset permanently from this home and from the storage nodes, and end its offers, listings and shares',
  )
    .option('--with-parts', 'also delete the parts that you have cut from it')
    .option('--all-versions', 'delete all its versions; a dataset with several versions needs this option or --only-version')
    .addOption(new Option('--only-version', 'delete only this version, and keep the others').conflicts('allVersions'))
    .action(deletionActions.deleteDataset);
  onDataset(dataset, 'rename', 'give a dataset and all its versions another name in this home')
    .argument('<name>', 'the new name')
    .action(deletionActions.rename);
  onDataset(dataset, 'tag', 'add tags to a dataset and its other versions; only you see them')
    .argument('<tags...>', 'the tags to add')
    .action((datasetId, add, options) => deletionActions.tag(datasetId, { add }, options));
  onDataset(dataset, 'untag', 'remove tags from a dataset and its other versions')
    .argument('<tags...>', 'the tags to remove')
    .action((datasetId, remove, options) => deletionActions.tag(datasetId, { remove }, options));
  onDataset(dataset, 'archive', "hide a dataset from your list, and stop suggesting it for buyers' requests").action((datasetId, options) =>
    deletionActions.archive(datasetId, true, options),
  );
  onDataset(dataset, 'unarchive', 'bring an archived dataset back into the list').action((datasetId, options) =>
    deletionActions.archive(datasetId, false, options),
  );
}

/** With this option and the next, a command that sends a dataset gives it a time zone (dataset-zone.ts). */
export const zoneOption = () =>
  new Option(
    '--zone <zone>',
    'first give this time zone to a dataset whose zone is unknown, such as Europe/Berlin; it cannot change later',
  );

export const repeatedHourOption = () =>
  new Option('--repeated-hour <which>', 'with --zone: which hour is meant, if the hour that repeats in autumn is there only once').choices([
    'summer',
    'standard',
  ]);
