/** Tests the judge's check of deliveries, and reads the buyer's folder with other programs. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { draftSale } from '../../../core/demo/owner-steps.ts';
import { commitPath } from '../../../core/features/feeds/tables/delta-log.ts';
import { checkTable, deliveriesHeld } from '../../../core/features/feeds/tables/growing-table.ts';
import { deliveryOf, FALSE_DELIVERY } from '../../../core/features/listings/rules/delivery.ts';
import { periodRange } from '../../../core/features/periods/rules/periods.ts';
import { writeDeliveries } from '../../../core/features/subscriptions/delivery-table.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { ownerPolicy } from '../../../core/program/policies/owner.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { advanceSale } from '../../../core/trade/owner/offers.ts';
import { plainSale, type SalePolicy } from '../../../core/trade/owner/policy.ts';
import { complain } from '../../kit/networks/judges.ts';
import { startTradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { deliver, deliverChanging, FIRST, id, targetAt } from '../../kit/tables/delivered-tables.ts';
import { readInPython } from '../../kit/tables/table-readers.ts';

const root = mkdtempSync(join(tmpdir(), 'deliveries-'));
afterAll(() => rmSync(root, { recursive: true }));
const LONG_MS = 1_800_000;

describe('other programs', { timeout: LONG_MS }, () => {
  const rows = 'rows = lambda frame: json.loads(frame.sort_values("time").to_json(orient="values", date_format="iso", date_unit="us"))';

  test('read a Delta table with a silent series and an added column', async () => {
    const target = targetAt(join(root, 'changing'));
    await deliverChanging(target);
    const script = `${rows}
table = deltalake.DeltaTable(path)
duckdb.sql("set TimeZone = 'UTC'")
result = {
  "delta": rows(table.to_pandas()),
  "first": rows(deltalake.DeltaTable(path, version=0).to_pandas()),
  "filtered": len(table.to_pandas(filters=[("time", ">=", pandas.Timestamp("2026-01-01T02:00:00.123456Z")), ("power", ">", 1)])),
  "unit": table.schema().fields[1].metadata["unit"],
  "offers": sorted(commit["offer"] for commit in table.history()),
  "duckdb": rows(duckdb.read_parquet(path + "/*.parquet", union_by_name=True).df()),
  "pandas": rows(pandas.read_parquet(path)),
}`;
    const all = [
      ['2026-01-01T00:00:00.000000Z', null, 'idle', null],
      ['2026-01-01T01:00:00.000000Z', 1, '=1+1', null],
      ['2026-01-01T01:00:01.000000Z', null, 'a "b",\nc', null],
      ['2026-01-01T02:00:00.123456Z', -21.3, null, 1.5],
    ];
    // Without the log, pandas takes the columns of the first file.
    const narrow = all.map((row) => row.slice(0, 3));
    expect(await readInPython(target.path, script)).toEqual({
      delta: all,
      duckdb: all,
      pandas: narrow,
      first: narrow.slice(0, 1),
      filtered: 1,
      unit: 'Cel',
      offers: [FIRST, FIRST + 1, FIRST + 2].map(String),
    });
  });

  test('read a CSV file', async () => {
    const target = targetAt(join(root, 'changing.csv'));
    await deliverChanging(target);
    const script = `${rows}
result = [rows(pandas.read_csv(path, parse_dates=["time"]))[-1], [str(kind) for kind in duckdb.read_csv(path).types]]`;
    expect(await readInPython(target.path, script)).toEqual([
      ['2026-01-01T02:00:00.123456Z', -21.3, null, 1.5],
      ['TIMESTAMP WITH TIME ZONE', 'DOUBLE', 'VARCHAR', 'DOUBLE'],
    ]);
  });

  test('open 10,000 deliveries from a checkpoint, also after one was damaged', async () => {
    const target = targetAt(join(root, 'many'));
    const log = join(target.path, '_delta_log');
    const checkpoints = () => readdirSync(log).filter((name) => name.endsWith('.parquet'));
    for (let done = 0; done < 10_000; done += 500) {
      await deliver(
        target,
        Array.from({ length: 500 }, (_, hour) => FIRST + done + hour),
      );
      if (done === 500) for (const name of checkpoints()) writeFileSync(join(log, name), 'damaged');
      if (done === 500) expect((await checkTable(target)).damaged).not.toEqual([]);
    }
    await deliver(target, [FIRST + 10_000]);
    expect(checkpoints()).toHaveLength(2);
    // Neither the reader nor the writer needs the commits before the checkpoint.
    for (let version = 0; version < 10_000; version++) rmSync(commitPath(target.path, version));
    await deliver(target, [FIRST, FIRST + 10_001]);
    const script = `table = deltalake.DeltaTable(path)
day = table.to_pandas(filters=[("time", "<", pandas.Timestamp("2026-01-02T00:00:00Z")), ("oil_in_C", ">", 0)])
result = [table.version(), len(table.file_uris()), len(day), day["oil_in_C"].sum()]`;
    expect(await readInPython(target.path, script)).toEqual([10_002, 10_002, 23, 276]);
  });

  test.each(['killed', 'killed.csv'])('find each delivery once in %s, whose writer is killed again and again', async (name) => {
    const path = join(root, name);
    for (let round = 0; round < 20; round++) {
      const script = fileURLToPath(new URL('../../kit/tables/delivery-writer.ts', import.meta.url));
      const writer = spawn(process.execPath, [script, path], { stdio: ['ignore', 'pipe', 'inherit'] });
      const ended = once(writer, 'exit');
      await Promise.race([once(writer.stdout, 'data'), ended]);
      await delay(3 * round);
      writer.kill('SIGKILL');
      expect(await ended).toEqual([null, 'SIGKILL']);
    }
    const { held: before } = await deliveriesHeld(targetAt(path), []);
    // A kill between a file and its commit leaves that delivery to be repeated.
    await deliver(targetAt(path), [FIRST + before]);
    const held = before + 1;
    const frames = name === 'killed' ? 'deltalake.DeltaTable(path).to_pandas(), pandas.read_parquet(path)' : 'pandas.read_csv(path)';
    const script = `result = [[len(frame), sorted(frame.iloc[:, 1].dropna())] for frame in [${frames}]]`;
    for (const found of (await readInPython(path, script)) as unknown[])
      expect(found).toEqual([2 * held, Array.from({ length: held }, (_, hour) => hour)]);
  });
});

test('the judge refunds a sale that passes one hour off as another, even after an honest sale of the same dataset', {
  timeout: LONG_MS,
}, async () => {
  const net = await startTradeNetwork();
  onTestFinished(() => net.end());
  const { owner, buyer } = net;
  const { datasetId } = await importTable(owner, writeReadings(join(net.folder, 'hour.csv'), 60), { pseudonymIndex: 0, units: new Map() });
  await advanceTable(owner, datasetId);
  const { columns } = await (await owner.tables).document(datasetId);
  const warm: Requirement = { version: 2, slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [] }], keywords: [] };
  const soldAs = async (period: number) => {
    const deadline = Number(await buyer.trade.timeSeconds()) + 7 * 86_400;
    const { requestId } = await saveRequestDraft(
      buyer,
      warm,
      { price: String(10n ** 18n), deadline, exclusiveUntil: 0, everyReading: false },
      0,
    );
    await publishRequest(buyer, requestId);
    const { offerId } = await draftSale(owner, requestId, datasetId);
    const delivery = deliveryOf(id('11'), period, periodRange({ periodSeconds: 3600, zone: null }, period), columns);
    const plain = plainSale({});
    const describe: SalePolicy['describe'] = async (...args) =>
      JSON.stringify({ ...JSON.parse((await plain.describe(...args)) as string), delivery });
    await advanceSale(owner, { ...ownerPolicy, ofSale: async () => ({ ...plain, describe }) }, offerId);
    const bought = await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: false });
    if (bought.state === 'received') await complain(buyer, BigInt(offerId));
    return { offerId, bought, verdict: await net.withOperator((operator) => operator.judge(BigInt(offerId), true)) };
  };

  const honest = await soldAs(FIRST);
  expect(honest).toMatchObject({ bought: { state: 'received' }, verdict: { ok: true } });
  const wrong = await soldAs(FIRST + 1);
  expect(wrong).toMatchObject({ bought: { state: 'refused', reason: FALSE_DELIVERY }, verdict: { step: 4, reason: FALSE_DELIVERY } });
  expect(await advanceBuying(buyer, BigInt(wrong.offerId), { buy: true, confirm: true })).toMatchObject({ outcome: 'at-fault' });

  const path = join(root, 'bought.csv');
  const write = () => writeDeliveries(buyer, { ...targetAt(path), columns: [...columns] }, [{ offerId: honest.offerId, period: FIRST }]);
  await Promise.all([write(), write()]);
  const lines = readFileSync(path, 'utf8').trim().split('\n');
  expect([lines.length, ...lines.slice(0, 2)]).toEqual([61, 'time,temperature,state', '2026-01-01T00:00:00.000000Z,20.0,idle']);
});
