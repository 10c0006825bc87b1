/**
 * Compacts a vote log, the file from which a validator (member) restores its signatures and consensus state after a restart.
 * Once a block is durable in the ledger, the log drops the block's votes, its content (body) and its locks (the PREPARE certificates behind
 * COMMIT votes). An epoch is a run of blocks with the same validators.
 * Replaying the compacted log must give the same state as replaying the full log.
 */
import type { Hex } from '../base/bytes.ts';
import type { ProposedBlock } from './proposal.ts';
import type { DurableRecord } from './record.ts';

/**
 * Returns the records that are still needed, in their original order. The blocks up to `settledHeight` must be durable in the ledger.
 * A `lost` record, which says that the validator has lost its votes and must not sign, is always kept, and comes first.
 */
export function neededRecords(written: readonly DurableRecord[], settledHeight: number): readonly DurableRecord[] {
  const lost = written.filter(({ kind }) => kind === 'lost').slice(0, 1);
  return [...lost, ...neededInEpoch(insertMissingEpochs(written.filter(({ kind }) => kind !== 'lost')), settledHeight)];
}

function neededInEpoch(records: readonly DurableRecord[], settledHeight: number): readonly DurableRecord[] {
  const epochIndex = records.findLastIndex((record) => record.kind === 'epoch' && record.start.height <= settledHeight);
  // Records from earlier epochs are obsolete.
  const epoch = epochIndex === -1 ? records : records.slice(epochIndex);
  const finalIndex = epoch.findLastIndex((record) => record.kind === 'final' && record.certificate.height <= settledHeight);
  const final = epoch[finalIndex];
  if (final?.kind !== 'final') return epoch;
  const { height } = final.certificate;
  const kept = new Set([...viewRecordIndexes(epoch.slice(0, finalIndex)), finalIndex]);
  return epoch.filter((record, index) => {
    if (index > finalIndex || kept.has(index) || record.kind === 'epoch') return true;
    return (getRecordHeight(record) ?? 0) > height;
  });
}

/** Inserts missing `epoch` records. Such a record is missing if the validator crashed right after it logged an epoch's last block. */
function insertMissingEpochs(records: readonly DurableRecord[]): DurableRecord[] {
  const completed: DurableRecord[] = [];
  const bodies = new Map<Hex, ProposedBlock>();
  let epoch = 0;
  for (const record of records) {
    const last = completed.at(-1);
    if (record.kind === 'epoch' && last?.kind === 'epoch' && last.epoch === record.epoch) continue;
    completed.push(record);
    if (record.kind === 'epoch') epoch = record.epoch;
    if (record.kind === 'body') bodies.set(record.block.hash, record.block);
    if (record.kind !== 'final') continue;
    const { height, blockHash } = record.certificate;
    const members = bodies.get(blockHash)?.nextMembers ?? null;
    for (const [hash, body] of bodies) if (body.height <= height) bodies.delete(hash);
    if (members !== null) completed.push({ kind: 'epoch', epoch: ++epoch, start: { height, blockHash }, members });
  }
  return completed;
}

/**
 * Returns the indexes of the records that restore the member's view after a restart.
 * These records give the current view, how the member entered that view, the latest VIEW-CHANGE, and the Raft term.
 */
function viewRecordIndexes(records: readonly DurableRecord[]): number[] {
  let view = 0;
  let highestViewIndex = -1;
  records.forEach((record, index) => {
    const recordView = getRecordView(record) ?? 0;
    if (recordView <= view) return;
    view = recordView;
    highestViewIndex = index;
  });
  const last = (matches: (record: DurableRecord) => boolean) => records.findLastIndex((record) => matches(record));
  return [
    highestViewIndex,
    last(({ kind }) => kind === 'view-change'),
    last((record) => record.kind === 'entry' && record.view === view),
    // Keep this `final` record, because the member may have entered the view through the record's COMMIT certificate.
    last((record) => record.kind === 'final' && record.certificate.view === view),
    last(({ kind }) => kind === 'raft'),
  ];
}

/** Returns the record's view, or null if it has none. When the member wrote the record, it was in this view or a higher one. */
function getRecordView(record: DurableRecord): number | null {
  switch (record.kind) {
    case 'vote':
      return record.vote.view;
    case 'view-change':
      return record.proven.viewChange.newView;
    case 'proposal':
      return record.proposal.view;
    case 'lock':
    case 'final':
      return record.certificate.view;
    case 'entry':
    case 'asked':
      return record.view;
    case 'body':
    case 'raft':
    case 'epoch':
    case 'lost':
      return null;
  }
}

function getRecordHeight(record: DurableRecord): number | null {
  switch (record.kind) {
    case 'vote':
      return record.vote.height;
    case 'proposal':
      return record.proposal.height;
    case 'lock':
    case 'final':
      return record.certificate.height;
    case 'body':
      return record.block.height;
    case 'view-change':
    case 'entry':
    case 'asked':
    case 'raft':
    case 'epoch':
    case 'lost':
      return null;
  }
}
