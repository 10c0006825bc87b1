/**
 * The stages of `vouchsafe demo --fleet`, which runs the commands of docs/manual/fleets.md. A *fleet* collects the readings of
 * many similar machines in one table, whose columns a *template* defines. A machine maker invites two customers, who each have a machine
 * called `press1`. The first press measures in °F and overheats, and the second lacks the optional pressure sensor.
 */
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { freePorts } from '../platform/system/free-ports.ts';
import { poll } from '../platform/system/polling.ts';
import type { NodeStory } from './nodes.ts';
import { demoPolling, HOUR_MS, readParquetFiles, writeLines } from './other-programs.ts';

const MINUTE_MS = 60_000;
const HOURS = 3;
const HOT_HOUR = 1;
const MAKER_COMMANDS_MAX = 6;

const FLEET = 'presses';
export const templateOptions =
  '--columns temperature pressure --unit temperature=°C pressure=bar --between temperature=0..110 --optional pressure';

interface Reading {
  readonly temperature: number;
  readonly pressure: number | null;
}

interface Customer {
  readonly name: string;
  /** The options for `fleet supply` that map the press's sensors and units to the template's columns. */
  readonly answers: string;
  /** Returns what the press measures at this minute, counted from the first reading. The values are in the template's units. */
  readingAt(minute: number): Reading;
  /** Formats a reading as InfluxDB fields, with the press's own sensor names and units. */
  fieldsOf(reading: Reading): string;
}

const hourOf = (minute: number) => Math.floor(minute / 60);
const isTooHot = (minute: number) => hourOf(minute) === HOT_HOUR && minute % 60 >= 20 && minute % 60 < 25;

const customers: readonly Customer[] = [
  {
    name: 'Acme',
    answers: '--columns press1.temp=temperature press1.oil=pressure --unit temperature=°F pressure=bar',
    readingAt: (minute) => ({ temperature: isTooHot(minute) ? 130 : 65 + 5 * (minute % 3), pressure: 180 + (minute % 7) }),
    fieldsOf: ({ temperature, pressure }) => `temp=${(temperature * 9) / 5 + 32},oil=${pressure}`,
  },
  {
    name: 'Birch',
    answers: '--columns press1.heat=temperature --unit temperature=°C --without pressure',
    readingAt: (minute) => ({ temperature: 60 + (minute % 11), pressure: null }),
    fieldsOf: ({ temperature }) => `heat=${temperature}`,
  },
];

const networkInvitation = z.object({ networkCode: z.string() });
const fleetInvitations = z.object({ code: z.string() });
const addedSource = z.object({ token: z.string() });

const minutes = (count: number) => Array.from({ length: count }, (_, minute) => minute);

/** Runs all stages, and leaves the programs running. @throws the AppErrors of the steps */
export async function playFleet(story: NodeStory): Promise<void> {
  const { folder, operators, listener } = story;
  const nowMs = Date.now();
  const fromMs = (Math.floor(nowMs / HOUR_MS) - HOURS) * HOUR_MS;

  listener.stage(1, 'The maker starts from an empty server');
  const code = await inviteCustomers(story);
  listener.check(`the maker has needed ${operators.commands} commands`, operators.commands <= MAKER_COMMANDS_MAX);

  for (const [index, customer] of customers.entries()) {
    listener.stage(2 + index, `${customer.name} gets its file, and the code by phone`);
    await supplyPress(story, customer, code, { fromMs, untilMs: nowMs });
  }

  listener.stage(4, 'The machines join by themselves, and their hours arrive');
  listener.done('an hour leaves once no reading has arrived for it for a minute');
  const table = resolve(folder, 'table');
  const rows = await awaitRows(story, table);
  await operators.show('maker', ['fleet', 'show', FLEET]);

  listener.stage(5, "Read the maker's table");
  checkRows(story, rows, fromMs);
  listener.done(`with --keep, Python reads it: deltalake.DeltaTable(${JSON.stringify(table)}).to_pandas()`);
}

/**
 * Founds the network, creates the fleet and writes the customers' invitations.
 * Returns the code that the maker gives each customer by phone, to show that the invitation is authentic.
 */
async function inviteCustomers({ folder, operators }: NodeStory): Promise<string> {
  const pathTo = (name: string) => resolve(folder, name);
  await writeFile(pathTo('customers.csv'), ['name', ...customers.map((customer) => customer.name), ''].join('\n'));

  await operators.foundAlone('Maker');
  const ownFile = pathTo('maker.vouchsafe-invitation');
  const { networkCode } = networkInvitation.parse(await operators.run('server', ['node', 'invite', '--for', 'Maker', '--out', ownFile]));
  await operators.run('maker', ['join', '--network', ownFile, '--network-code', networkCode, '--network-home', pathTo('server')]);
  await operators.show('maker', ['fleet', 'create', FLEET, ...templateOptions.split(' '), '--yes', '--into', pathTo('table')]);
  const paths = ['--list', pathTo('customers.csv'), '--network-home', pathTo('server'), '--out', pathTo('invitations')];
  const { code } = fleetInvitations.parse(await operators.run('maker', ['fleet', 'invite', FLEET, ...paths]));
  await operators.startProgram('maker');
  return code;
}

async function supplyPress(story: NodeStory, customer: Customer, code: string, past: { fromMs: number; untilMs: number }): Promise<void> {
  const { folder, operators, listener } = story;
  const { name, answers, readingAt, fieldsOf } = customer;
  const file = resolve(folder, 'invitations', `${name}.vouchsafe-invitation`);
  await operators.run(name, ['fleet', 'supply', file, '--code', code]);
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const { token } = addedSource.parse(await operators.run(name, ['source', 'add', 'hall', `influx://${address}`]));
  await operators.startProgram(name);

  // Also write readings for the current hour, because they show that the previous hour is complete.
  const count = Math.floor((past.untilMs - past.fromMs) / MINUTE_MS) + 1;
  const lines = minutes(count).map((minute) => `press1 ${fieldsOf(readingAt(minute))} ${past.fromMs + minute * MINUTE_MS}\n`);
  listener.check(`the press of ${name} has written the last ${HOURS} hours`, await writeLines(address, token, lines.join('')));
  await operators.show(name, `fleet supply ${FLEET} --source hall --machine press1 ${answers} --past --yes`.split(' '));
}

type Row = Record<string, unknown>;

/**
 * Waits until the maker's table has all rows, and returns them sorted by time and machine.
 * Reads the files directly, as an analysis tool would, without the maker's keys.
 */
async function awaitRows({ listener }: NodeStory, table: string): Promise<Row[]> {
  let rows: Row[] = [];
  const attempt = async () => {
    const found = existsSync(table) ? (await readParquetFiles(table)).flat() : [];
    if (found.length > rows.length) listener.progress(`the table has ${found.length} rows`);
    rows = found;
    return rows.length >= customers.length * HOURS * 60 || undefined;
  };
  await poll(attempt, { ...demoPolling, everyMs: 1000 });
  return rows.toSorted(
    (left, right) => Number(left.time) - Number(right.time) || String(left.machine).localeCompare(String(right.machine)),
  );
}

function checkRows({ listener }: NodeStory, rows: readonly Row[], fromMs: number): void {
  const minuteOf = ({ time }: Row) => (Number(time) - fromMs) / MINUTE_MS;
  const titles = ['time', 'machine', 'temperature', 'pressure', 'template_check'];
  const formatLine = (cells: readonly unknown[]) =>
    cells
      .map((cell) => String(cell ?? '').padEnd(18))
      .join('')
      .trimEnd();
  listener.done('the row of minute 20 in each hour:');
  listener.progress(formatLine(titles));
  for (const row of rows.filter((each) => minuteOf(each) % 60 === 20))
    listener.progress(formatLine([new Date(Number(row.time)).toISOString().slice(0, 16), ...titles.slice(1).map((title) => row[title])]));

  const measured = minutes(HOURS * 60).flatMap((minute) =>
    customers.map(({ name, readingAt }) => ({ minute, machine: `${name}/press1`, ...readingAt(minute) })),
  );
  const found = rows.map((row) => ({ minute: minuteOf(row), machine: row.machine, temperature: row.temperature, pressure: row.pressure }));
  listener.check(
    `the table holds exactly the ${measured.length} rows of both presses, in °C, and without a pressure for Birch`,
    isDeepStrictEqual(found, measured),
  );
  const isOverheated = (row: Row) => row.machine === 'Acme/press1' && hourOf(minuteOf(row)) === HOT_HOUR;
  listener.check(
    'the overheated hour has arrived, and only its rows are marked "outside"',
    rows.every((row) => row.template_check === (isOverheated(row) ? 'outside' : 'met')),
  );
  listener.done(`its template_reason is: ${rows.find(isOverheated)?.template_reason}`);
}
