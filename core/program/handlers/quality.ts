/** Handles the quality report of a dataset or a purchase, and the findings that a list of datasets shows. */
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { createQueue } from '../../base/task-queue.ts';
import { MalformedTable } from '../../dataset/table/table.ts';
import { type Handlers, type MemberContext, progressOf } from '../../platform/member/work/member-context.ts';
import type { FindingsView, ListedFindings } from '../operations/quality.ts';
import { listedFindings, storedFindings } from '../table-worker/quality-methods.ts';
import { folderOf } from '../viewer/handlers.ts';

/** A list's call begins no further check after this time, so the window can show the results so far. */
const CHECKING_MS = 1000;

export function qualityHandlers(member: MemberContext): Handlers<'dataset.quality' | 'dataset.findings'> {
  const { openHome } = member;
  const counts = new Map<string, ListedFindings>();
  const mutex = createQueue();

  function describeFindings(datasetId: string): FindingsView {
    const count = counts.get(datasetId) ?? storedFindings(openHome.folders.ownFiles(datasetId as Hex));
    if (count === undefined) return { datasetId, state: 'waiting', columns: 0 };
    counts.set(datasetId, count);
    return { datasetId, ...count };
  }

  async function checkWaiting(datasetIds: readonly string[], signal: AbortSignal): Promise<void> {
    const tables = await openHome.tables;
    const endMs = performance.now() + CHECKING_MS;
    for (const datasetId of datasetIds) {
      if (describeFindings(datasetId).state !== 'waiting') continue;
      const count = await tables.countFindings(datasetId as Hex, { signal }).catch((error: unknown) => {
        signal.throwIfAborted();
        // One damaged dataset must not stop a list. Its own report shows the error.
        if (!isAppError(error) && !(error instanceof MalformedTable)) throw error;
        return null;
      });
      // The dataset's report may have finished meanwhile.
      counts.set(datasetId, count ?? counts.get(datasetId) ?? { state: 'unchecked', columns: 0 });
      if (performance.now() >= endMs) return;
    }
  }

  return {
    'dataset.quality': async (request, { signal, onProgress }) => {
      const options = { signal, onProgress: progressOf('check', onProgress) };
      await openHome.prepareFolders();
      const tables = await openHome.tables;
      if ('offerId' in request) {
        await folderOf(openHome, { kind: 'purchase', id: request.offerId });
        return tables.receivedQualityReport(request.offerId, options);
      }
      const { datasetId } = request;
      await folderOf(openHome, { kind: 'dataset', id: datasetId });
      const report = await tables.qualityReport(datasetId as Hex, options);
      const count = listedFindings(report.columns);
      if (counts.get(datasetId)?.state !== count.state) {
        counts.set(datasetId, count);
        member.changed('datasets');
      }
      return report;
    },
    'dataset.findings': async ({ datasetIds, checks }, { signal }) => {
      if (checks) await mutex(() => checkWaiting(datasetIds, AbortSignal.any([signal, member.closing])), signal);
      return datasetIds.map(describeFindings);
    },
  };
}
