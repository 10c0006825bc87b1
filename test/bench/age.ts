/**
 * Starts the real programs on networks with many generated sales, and on a new one. It needs Linux.
 *
 *   --sales 10000,100000   the sizes
 *   --feeds 10             the owner's hourly feeds; each has three subscribers
 *   --rows node,buyer      only these rows; `crowd` and `index` run only if they are named
 *   --machines 200         the row `fleet` has a network of its own, with a year of this many invited machines
 *   --days 14              the days of that year whose data the maker's home gets; the others are projected
 *   --resume               reuses the figures of each row that an earlier run has finished
 *   --folder build/age     keeps the networks for later runs
 *
 * The programs read the generated sales at their first start. Delete the folder `started` to measure that again.
 * The rows run on a copy, `work`, which keeps the programs' logs.
 * It exits with 1 if a row fails, or if calls grow. Other missed goals are only printed.
 *
 * Only the owner and the new member build an index. All other homes get a copy of the owner's.
 * A real new company also builds three indexes, and copies the stored data.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { enableQuickProofs } from '../kit/runner/quick-proofs.ts';
import { projectRoot } from '../tidy/project.ts';
import { startFirst } from './age/first-start.ts';
import { measureFleet } from './age/fleet.ts';
import { copyFolder, keep } from './age/folders.ts';
import { generate } from './age/generate.ts';
import { measureIndex } from './age/index-costs.ts';
import { backups, commands, crowd, home, newMember, restore } from './age/member-rows.ts';
import { company, node, nodeBackup, nodeCrash } from './age/node-rows.ts';
import { Programs } from './age/programs.ts';
import { type Note, Results } from './age/results.ts';
import { type Scene, settleServices, startNode } from './age/scene.ts';
import { buyers, HOURS_MAX, makeSeed, saveSeed, seedIn } from './age/seed.ts';

const rows: Record<string, (scene: Scene) => Promise<void>> = {
  node,
  'node-crash': nodeCrash,
  'node-backup': nodeBackup,
  owner: (scene) => home(scene, 'owner'),
  buyer: (scene) => home(scene, 'buyer'),
  commands,
  backups,
  member: newMember,
  crowd,
  restore,
  company,
};
const rowNames = [...Object.keys(rows), 'index', 'fleet'];
/** With fewer sales, a new validator would execute the generated blocks instead of copying them. */
const SALES_MIN = 2000;

const { values } = parseArgs({
  options: {
    sales: { type: 'string', default: '10000,100000' },
    feeds: { type: 'string', default: '10' },
    rows: { type: 'string', default: rowNames.filter((name) => !['crowd', 'index'].includes(name)).join() },
    machines: { type: 'string', default: '200' },
    days: { type: 'string', default: '14' },
    resume: { type: 'boolean' },
    folder: { type: 'string', default: join(projectRoot, 'build/age') },
  },
});
const feeds = Number(values.feeds);
const generated = values.sales.split(',').map(Number);
const fleet = { machines: Number(values.machines), days: Number(values.days) };
const asked = values.rows.split(',');
if (![feeds, fleet.machines, fleet.days, ...generated].every((count) => Number.isInteger(count) && count > 0))
  refuse('--sales, --feeds, --machines and --days need whole numbers above 0.');
if (fleet.days > 365) refuse('--days allows at most 365.');
if (Math.max(...generated) > feeds * buyers.length * HOURS_MAX)
  refuse(`A feed has room for ${buyers.length * HOURS_MAX} sales. Raise --feeds.`);
if (!asked.every((name) => rowNames.includes(name))) refuse(`The rows are ${rowNames.join(', ')}.`);
if (Math.min(...generated) < SALES_MIN) refuse(`--sales needs at least ${SALES_MIN}.`);
const sizes = [0, ...generated.sort((left, right) => left - right)];
const askedRows = Object.entries(rows).filter(([name]) => asked.includes(name));
const root = resolve(values.folder, `${feeds}-feeds`);
/** A step may take this long. That is about ten times what the slowest one needs on a quiet machine. */
const minutesFor = (size: number) => 15 + size / 1000;

if (asked.includes('index') && !(await measureIndex())) process.exitCode = 1;
if (asked.includes('fleet')) await measureFleet(resolve(values.folder, 'fleet'), fleet);
if (askedRows.length > 0) await measureNetworks();

function refuse(reason: string): never {
  console.error(reason);
  process.exit(2);
}

async function measureNetworks(): Promise<void> {
  console.log(`Real: two companies, an owner with ${feeds} hourly feeds, three buyers, and one delivery of each feed to each buyer.`);
  console.log('Generated: copies of these sales in the ledgers, the storage nodes, and the homes of the owner and one buyer.');
  console.log('age/generate.ts says how they differ from real sales. Times are processor times, unless they are "by the clock".');
  await enableQuickProofs();
  const seed = join(root, '0');
  await keep(seed, async (folder) => {
    const programs = new Programs(folder);
    await programs.within(15 + 2 * feeds, () => makeSeed(programs, feeds)).finally(() => programs.stop());
  });
  const results = new Results(sizes);
  for (const size of sizes) {
    await keep(join(root, String(size)), (folder) => {
      copyFolder(seed, folder);
      return generate(folder, size);
    });
    if (!(await measure(size, results))) process.exitCode = 1;
  }
  if (results.missesCalls) process.exitCode = 1;
  console.log(`Generated sales: ${sizes.join(' / ')}`);
  for (const what of results.names) console.log(`${what}: ${results.describe(what)}`);
}

/** Prints the figures of `work` as they come, and stores them in `file` if it succeeds. */
async function record(file: string, work: (note: Note) => Promise<void>): Promise<void> {
  const notes: Parameters<Note>[] = [];
  await work((...note) => {
    const [what, value, unit] = note;
    console.error(`  ${what}: ${value.toFixed(2)} ${unit}`);
    notes.push(note);
  });
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(notes));
}

/** Returns whether all rows have ended without an error. */
async function measure(size: number, results: Results): Promise<boolean> {
  console.error(`${size} generated sales`);
  const network = join(root, 'started', String(size));
  const fileOf = (row: string) => join(`${network}-figures`, `${row}.json`);
  await keep(network, (folder) =>
    onCopy(join(root, String(size)), folder, (programs) =>
      record(fileOf('first-start'), (note) => programs.within(minutesFor(size), () => startFirst(programs, note))),
    ),
  );
  if (!values.resume) for (const [name] of askedRows) rmSync(fileOf(name), { force: true });
  const openRows = () => askedRows.filter(([name]) => !existsSync(fileOf(name)));
  if (openRows().length > 0)
    await onCopy(network, resolve(values.folder, 'work'), async (programs) => {
      const scene = await programs.within(minutesFor(size), () => startScene(programs, size));
      for (const [name, row] of openRows())
        await record(fileOf(name), (note) => programs.within(minutesFor(size), () => row({ ...scene, note }))).catch((error: unknown) =>
          console.error(`  The row ${name} failed.`, error),
        );
    });
  for (const file of [...askedRows.map(([name]) => name), 'first-start'].map(fileOf).filter(existsSync)) {
    const notes: Parameters<Note>[] = JSON.parse(readFileSync(file, 'utf8'));
    for (const [what, value, unit, goal] of notes) results.note(size, what, value, unit, goal ?? undefined);
  }
  return openRows().length === 0;
}

async function onCopy(network: string, folder: string, work: (programs: Programs) => Promise<void>): Promise<void> {
  copyFolder(network, folder);
  const { madeAtMs, ownerPhrase } = seedIn(folder);
  const programs = new Programs(folder, madeAtMs);
  await work(programs).finally(() => programs.stop());
  saveSeed(folder, { madeAtMs: programs.nowMs, ownerPhrase });
}

async function startScene(programs: Programs, size: number): Promise<Omit<Scene, 'note'>> {
  const [alder, birch] = await Promise.all([startNode(programs, 'Alder'), startNode(programs, 'Birch')]);
  await Promise.all([alder, birch].map(settleServices));
  return { programs, size, sales: buyers.length * (feeds + Math.ceil(size / buyers.length)), nodes: { alder, birch } };
}
