/** Commits to a buyer's table in a folder, as another program would. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { asyncBufferFromFile, parquetMetadataAsync, parquetReadObjects } from 'hyparquet';
import { parquetWriteBuffer, type SchemaElement } from 'hyparquet-writer';
import { COMMIT, commitPath, DeltaLog, LOG } from '../../../core/features/feeds/tables/delta-log.ts';
import { folderStore } from '../../../core/features/feeds/tables/folder-store.ts';
import { ORIGINS } from '../../../core/features/feeds/tables/origins.ts';
import type { GrowingTarget } from '../../../core/features/feeds/tables/shapes.ts';
import type { TableStore } from '../../../core/features/feeds/tables/store.ts';

export const logOf = ({ path }: GrowingTarget) => DeltaLog.read(folderStore(path));

export async function commit(target: GrowingTarget, actions: readonly object[]): Promise<void> {
  const { version } = await logOf(target);
  writeFileSync(commitPath(target.path, version + 1), actions.map((action) => JSON.stringify(action)).join('\n'));
}

export async function setProperties(target: GrowingTarget, properties: Record<string, string>): Promise<void> {
  const { metaData } = await logOf(target);
  await commit(target, [{ metaData: { ...metaData, configuration: { ...metaData?.configuration, ...properties } } }]);
}

/** Spreads all rows evenly over files with these names, without regard to periods. It deletes the old files, like VACUUM. */
export async function optimize(target: GrowingTarget, names: readonly string[]): Promise<void> {
  const { files } = await logOf(target);
  const paths = [...files.keys()].map((name) => join(target.path, name));
  const { schema } = await parquetMetadataAsync(await asyncBufferFromFile(paths[0] ?? ''));
  const rows = [];
  for (const path of paths) rows.push(...(await parquetReadObjects({ file: await asyncBufferFromFile(path) })));
  const actions: object[] = [...files.values()].map(({ path }) => ({ remove: { path, deletionTimestamp: Date.now(), dataChange: false } }));
  const share = Math.ceil(rows.length / names.length);
  for (const name of names) {
    const part = rows.splice(0, share);
    const columnData = schema.slice(1).map((column) => ({ name: column.name, data: part.map((row) => row[column.name]) }));
    const bytes = new Uint8Array(parquetWriteBuffer({ schema: schema as SchemaElement[], columnData }));
    mkdirSync(dirname(join(target.path, name)), { recursive: true });
    writeFileSync(join(target.path, name), bytes);
    actions.push({ add: { path: encodeURI(name), size: bytes.length, modificationTime: Date.now(), dataChange: false } });
  }
  await commit(target, actions);
  for (const path of paths) rmSync(path);
}

/** Writes a checkpoint, and deletes all commits. */
export async function cleanLog(store: TableStore): Promise<void> {
  await (await DeltaLog.read(store)).checkpoint(store, new Map());
  for await (const { name } of store.list(`${LOG}/`)) if (COMMIT.test(name)) await store.remove(name);
}

/** Deletes every file that is neither in the log's folder nor part of the table, also hidden ones. */
export async function vacuumLikeTrino(store: TableStore): Promise<void> {
  const { files } = await DeltaLog.read(store);
  for (const folder of ['', `${ORIGINS}/`])
    for await (const { name } of store.list(folder)) if (name !== LOG && name !== ORIGINS && !files.has(name)) await store.remove(name);
}
