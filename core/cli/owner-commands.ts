/** `vouchsafe dataset|offer ...`: what an owner does, step by step. A command that is repeated goes on from where it stopped. */
import { Command } from 'commander';

const datasetActions = () => import('./dataset-actions.ts');
const offerActions = () => import('./offer-actions.ts');

/** The owner's commands. */
export function ownerCommands(): Command[] {
  return [datasetCommand(), offerCommand()];
}

/** Adds the options of a command about a home. */
export function homeCommand(parent: Command, name: string, description: string): Command {
  return parent
    .command(name)
    .description(description)
    .requiredOption('--home <folder>', 'your home')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
}

/** Adds the options that say how a file is read. */
function readAs(command: Command): Command {
  return command
    .option('--encoding <name>', 'of a text, such as utf-8, utf-16le or windows-1252')
    .option('--delimiter <character>', 'what stands between cells; also tab, or space for aligned columns')
    .option('--sheet <name>', 'name or number of a sheet; the largest unless given')
    .option('--range <cells>', 'read only these cells or lines, with the header: B3:F200, B3:F or 3:200')
    .option('--table <number>', 'which of several tables below each other; the largest unless given')
    .option('--header-line <line>', 'the line with the names of the columns, or none')
    .option('--units-line <line>', 'the line with the units, or none')
    .option('--time <columns...>', 'names or numbers of the columns that make the time of a row, or none')
    .option('--start <time>', 'the time from which a column counts, such as 2026-01-30T08:00:00')
    .option('--sensor <columns...>', 'the columns that name the sensor of a row, or none to keep the rows as they are')
    .option('--value <column>', 'the column with the values of these sensors')
    .option('--kind <column=kind...>', 'what a column or sensor holds: number or text')
    .option('--dates <order>', 'day-first, month-first or year-first, where the file leaves it open')
    .option('--decimal-mark <mark>', 'a point or a comma, where the file leaves it open')
    .option('--reading <texts...>', 'numbers and words that would count as missing, and do not', [])
    .option('--missing <texts...>', 'numbers and words that count as missing where they stand among numbers', [])
    .option('--zone <zone>', 'zone of times that name none, such as Europe/Berlin or +01:00; an import takes UTC unless given')
    .option('--repeated-hour <which>', 'summer or standard: which hour it is, where one exists twice and the file has it once');
}

function datasetCommand(): Command {
  const dataset = new Command('dataset').description('import data, encrypt it, record it on chain');
  readAs(dataset.command('inspect').description('what files hold and how they would be imported; writes nothing'))
    .argument('<files...>', 'CSV and other text, Excel, Parquet or JSON; several of one kind are read as one; - is standard input')
    .option('--home <folder>', 'your home, to find a preset for the file')
    .option('--passphrase-fd <number>', 'read the passphrase of the home from this file descriptor')
    .option('--preset <name>', 'read the file as this preset says')
    .action(async (files, options) => (await datasetActions()).inspect(files, options));
  readAs(homeCommand(dataset, 'import', 'import files; without --for it needs no network'))
    .argument('<files...>', 'CSV and other text, Excel, Parquet or JSON; several of one kind are read as one; - is standard input')
    .option('--columns <names...>', 'record only these columns, and the times')
    .option('--preset <name>', 'take answers, units and columns from a preset; other options count more')
    .option('--save-preset <name>', 'keep the answers, units and columns for files with the same header')
    .option('--for <requirement>', 'take units, decimal places and widths from a requirement on the chain')
    .option('--unit <column=unit...>', 'unit of a column', [])
    .option('--scale <column=places...>', 'decimal places kept of a column', [])
    .option('--width <column=bits...>', 'width of a column: 16, 32 or 64', [])
    .option('--keyword <words...>', 'keywords that requirements may ask for', [])
    .option('--name <name>', 'what you call it; the file’s name unless given')
    .option('--pseudonym <index>', 'which pseudonym owns it', '0')
    .action(async (files, options) => (await datasetActions()).importFile(files, options));
  homeCommand(dataset, 'publish', 'encrypt, upload and record a dataset, and fetch the key of its identity')
    .argument('<dataset>', 'id of the dataset')
    .action(async (datasetId, options) => (await datasetActions()).publish(datasetId, options));
  homeCommand(dataset, 'remove', 'delete a dataset that is not recorded on the chain; the file that you imported stays')
    .argument('<dataset>', 'id of the dataset')
    .action(async (datasetId, options) => (await datasetActions()).remove(datasetId, options));
  homeCommand(dataset, 'list', 'your datasets and how far they are').action(async (options) =>
    (await import('./dataset-list-action.ts')).listDatasets(options),
  );
  const preset = dataset.command('preset').description('how you import files with the same header');
  homeCommand(preset, 'list', 'your presets').action(async (options) => (await import('./preset-actions.ts')).listPresets(options));
  homeCommand(preset, 'remove', 'delete a preset; what was imported with it stays')
    .argument('<name>', 'name of the preset')
    .action(async (name, options) => (await import('./preset-actions.ts')).removeNamed(name, options));
  return dataset;
}

function offerCommand(): Command {
  const offer = new Command('offer').description('try a requirement, offer data for it, prove it, grant it');
  homeCommand(
    offer,
    'check',
    'dry run: which of a requirement’s predicates hold on your data, and which rows fail; nothing leaves this home',
  )
    .argument('<requirement>', 'id of the requirement')
    .argument('<dataset>', 'id of the dataset')
    .option('--columns <numbers>', 'the columns that answer, such as 3,1; those with the names asked for unless given')
    .action(async (requestId, datasetId, options) => (await offerActions()).check(requestId, datasetId, options));
  homeCommand(offer, 'make', 'offer a dataset for a requirement, prove it and have the contract verify it')
    .argument('<requirement>', 'id of the requirement')
    .argument('<dataset>', 'id of the dataset')
    .option('--columns <numbers>', 'the columns that answer, such as 3,1; those with the names asked for unless given')
    .option('--short-windows', 'offer even if you have less than an hour to grant or to deliver')
    .action(async (requestId, datasetId, options) => (await offerActions()).make(requestId, datasetId, options));
  homeCommand(offer, 'continue', 'go on with an offer: finish proofs, grant once it is accepted, see how it ended')
    .argument('<offer>', 'id of the offer')
    .action(async (offerId, options) => (await offerActions()).goOn(offerId, options));
  homeCommand(offer, 'list', 'your offers and whose turn it is').action(async (options) => (await offerActions()).list(options));
  const steps = {
    revoke: 'take back an offer, a promise, or further re-encryption',
    claim: 'collect the price after the consumer kept silent beyond its time',
    expire: 'take the bond back after the offer’s deadline',
    post: 'put the delivery on chain, when the consumer says that nothing arrived',
  } as const;
  for (const [step, description] of Object.entries(steps))
    homeCommand(offer, step, description)
      .argument('<offer>', 'id of the offer')
      .action(async (offerId, options) => (await offerActions()).step(step as keyof typeof steps, offerId, options));
  return offer;
}
