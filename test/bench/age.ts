/**
 * Starts the real programs on networks with many generated sales, and on a new one. It needs Linux.
 *
 *   --sales 10000,100000   the sizes
 *   --feeds 50             the owner's hourly feeds; each has three subscribers
 *   --rows node,buyer      only these rows
 *   --against CHECKOUT     also measures an older checkout, which must be set up
 *   --folder build/age     keeps the networks for later runs; `work` in it has the last programs' logs
 *
 * The older checkout, or otherwise release 0.2.0, makes the networks. So the first start of each program shows its migration.
 * It exits with 1 if a row fails with this checkout's programs, or if a command's calls grow. Other missed goals are only printed.
 */
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { enableQuickProofs } from '../kit/quick-proofs.ts';
import { releasedCheckout } from '../kit/released-program.ts';
import { projectRoot } from '../tidy/project.ts';
import { copyFolder, keep } from './age/folders.ts';
import { generate } from './age/generate.ts';
import { measureIndex } from './age/index-costs.ts';
import { backups, commands, crowd, home, newMember, restore } from './age/member-rows.ts';
import { company, node, nodeBackup, nodeCrash } from './age/node-rows.ts';
import { Programs } from './age/programs.ts';
import { Results } from './age/results.ts';
import { type Scene, settleMember, settleNode, startNode } from './age/scene.ts';
import { buyers, HOURS_MAX, makeSeed, saveSeed, seedIn } from './age/seed.ts';
import { report } from './figures.ts';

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
const rowNames = [...Object.keys(rows), 'index'];
/** With fewer sales, a new validator would execute the generated blocks instead of copying them. */
const COMPANY_SALES_MIN = 2000;

const { values } = parseArgs({
  options: {
    sales: { type: 'string', default: '10000,100000' },
    feeds: { type: 'string', default: '50' },
    rows: { type: 'string', default: rowNames.join() },
    against: { type: 'string' },
    folder: { type: 'string', default: join(projectRoot, 'build/age') },
  },
});
const feeds = Number(values.feeds);
const generated = values.sales.split(',').map(Number);
const asked = values.rows.split(',');
if (![feeds, ...generated].every((count) => Number.isInteger(count) && count > 0))
  refuse('--sales and --feeds need whole numbers above 0.');
if (Math.max(...generated) > feeds * buyers.length * HOURS_MAX)
  refuse(`A feed has room for ${buyers.length * HOURS_MAX} sales. Raise --feeds.`);
if (!asked.every((name) => rowNames.includes(name))) refuse(`The rows are ${rowNames.join(', ')}.`);
if (asked.includes('company') && Math.min(...generated) < COMPANY_SALES_MIN) refuse(`The row company needs ${COMPANY_SALES_MIN} sales.`);
const sizes = [0, ...generated.sort((left, right) => left - right)];
const askedRows = Object.entries(rows).filter(([name]) => asked.includes(name));

if (asked.includes('index') && !(await measureIndex())) process.exitCode = 1;
if (askedRows.length > 0) await measureNetworks();

function refuse(reason: string): never {
  console.error(reason);
  process.exit(2);
}

async function measureNetworks(): Promise<void> {
  console.log(`Real: two companies, an owner with ${feeds} hourly feeds, three buyers, and one delivery of each feed to each buyer.`);
  console.log('Generated: copies of these sales in the ledgers, the storage nodes, and the homes of the owner and one buyer.');
  console.log('docs/benchmarks.md says how they differ from real sales. Times are processor times, unless they are "by the clock".');
  await enableQuickProofs();
  const maker = values.against === undefined ? await releasedCheckout('61c4464') : resolve(values.against);
  const root = resolve(values.folder, `${basename(maker)}-${feeds}-feeds`);
  const seed = join(root, '0');
  await keep(seed, (folder) => withPrograms(new Programs(maker, folder), (programs) => makeSeed(programs, feeds)));
  const now = new Results(sizes);
  const before = new Results(sizes);
  for (const size of sizes) {
    const network = join(root, String(size));
    await keep(network, (folder) => makeNetwork(maker, seed, folder, size));
    if (values.against !== undefined) await measure(maker, network, size, before);
    if (!(await measure(projectRoot, network, size, now))) process.exitCode = 1;
  }
  if (now.missesCalls) process.exitCode = 1;
  report('Generated sales', sizes.join(' / '));
  for (const what of new Set([...now.names, ...before.names]))
    report(what, now.describe(what) + (values.against === undefined ? '' : `. The older checkout: ${before.describe(what)}`));
}

function withPrograms<Result>(programs: Programs, work: (programs: Programs) => Promise<Result>): Promise<Result> {
  return work(programs).finally(() => programs.stop());
}

function startNodes(programs: Programs) {
  return Promise.all([startNode(programs, 'Alder'), startNode(programs, 'Birch')]);
}

/** The programs build their indexes themselves, and verify the generated blocks on the way. */
async function makeNetwork(maker: string, seed: string, folder: string, size: number): Promise<void> {
  copyFolder(seed, folder);
  const before = process.cpuUsage();
  await generate(maker, folder, size);
  const { user, system } = process.cpuUsage(before);
  console.error(`Generating took ${((user + system) / 1000 / size).toFixed(1)} ms a sale.`);
  const begunMs = Date.now();
  const { madeAtMs, ownerPhrase } = seedIn(folder);
  await withPrograms(new Programs(maker, folder, madeAtMs), async (programs) => {
    const nodes = await startNodes(programs);
    await Promise.all([settleMember(programs, 'owner'), settleMember(programs, 'buyer')]);
    await Promise.all(nodes.map((each) => each.rests()));
  });
  saveSeed(folder, { ownerPhrase, madeAtMs: madeAtMs + Date.now() - begunMs });
}

/** Measures a copy of the network. Returns whether all rows have ended without an error. */
function measure(checkout: string, network: string, size: number, results: Results): Promise<boolean> {
  console.error(`${size} generated sales, with the programs of ${checkout}`);
  const folder = resolve(values.folder, 'work');
  copyFolder(network, folder);
  const note: Scene['note'] = (what, value, unit, goal) => {
    console.error(`  ${what}: ${value.toFixed(2)} ${unit}`);
    results.note(size, what, value, unit, goal);
  };
  return withPrograms(new Programs(checkout, folder, seedIn(folder).madeAtMs), async (programs) => {
    const [alder, peer] = await startNodes(programs);
    await Promise.all([alder, peer].map((each) => settleNode(programs, each)));
    note("A node's first start, with any migration", alder.usage().seconds, 's');
    const sales = buyers.length * (feeds + Math.ceil(size / buyers.length));
    const scene: Scene = { programs, sales, node: alder, peer, note };
    let isWhole = true;
    for (const [name, row] of askedRows)
      await row(scene).catch((error: unknown) => {
        console.error(`  The row ${name} failed.`, error);
        isWhole = false;
      });
    return isWhole;
  });
}
