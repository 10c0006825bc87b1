/** Tests rule V4 of docs/spec/consensus.md: after a NEW-VIEW, the view timer runs only until the view's first final block. */
import { expect, test } from 'vitest';
import { Replica } from '../../../../core/consensus/pbft/replica.ts';
import type { DurableRecord } from '../../../../core/consensus/record.ts';
import { neededRecords } from '../../../../core/consensus/record-compaction.ts';
import { VoteBook } from '../../../../core/consensus/vote-book.ts';
import { blockOf, certificate, committeeOf, genesisHash, newViewOf, signerOf } from '../../../kit/consensus/consensus-scene.ts';

const committee = committeeOf(4, 3);
const ignore = () => undefined;

function replicaWith(log: DurableRecord[]): Replica {
  const replica = new Replica({
    committee,
    epochStart: { height: 0, blockHash: genesisHash },
    book: new VoteBook(committee, 0, signerOf(0)),
    output: {
      persist: (record) => log.push(record),
      voted: ignore,
      viewChangeSigned: ignore,
      transition: ignore,
      execute: ignore,
      finalized: ignore,
      bodyWanted: ignore,
      fellBehind: ignore,
      viewEntered: ignore,
    },
  });
  for (const record of log) replica.restore(record);
  return replica;
}

test.each([
  ['starts the view timer after a final block of an earlier view', 0, true],
  ['starts no view timer after a final block of its own view', 1, false],
])('a NEW-VIEW %s, also after a restart', (_, view, isPending) => {
  const log: DurableRecord[] = [];
  const running = replicaWith(log);
  const block = blockOf(1, 1, view);
  running.onBody(block);
  running.onCertificate(certificate(committee, 'commit', { height: 1, view, blockHash: block.hash }));
  running.onNewView(newViewOf(1, []));
  for (const replica of [running, replicaWith(log), replicaWith([...neededRecords(log, 1)])])
    expect([replica.view, replica.final.height, replica.hasPendingWork]).toEqual([1, 1, isPending]);
});
