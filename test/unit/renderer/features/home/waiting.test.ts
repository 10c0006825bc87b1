import { expect, test } from 'vitest';
import { sampleData, sampleNetworkName } from '../../../../../electron/views.ts';
import { type UnderWay, waitingItems } from '../../../../../renderer/features/home/waiting.ts';

/** A member who hosts a network, and has neither a dataset nor a backup. */
function host(delegate: string | null, networkName = 'Maker'): UnderWay {
  const app = {
    activeProfile: 'max',
    profiles: [{ id: 'max', networkId: 'maker', networkName, delegate }],
    networks: [{ id: 'maker', name: 'Maker', lastBackupAtMs: null }],
    lastBackupAtMs: null,
  };
  return {
    app: app as unknown as UnderWay['app'],
    offers: [],
    moreOffers: 0,
    paidOfferId: null,
    datasets: { total: 0, lastFiles: [], stopped: [] },
    listings: [],
    watched: { folder: null, files: [] },
    open: { items: [], total: 0, open: 0 },
    mine: { items: [], total: 0, all: 0, open: 0 },
    outbox: [],
    identity: null,
    nowSeconds: 0,
  };
}

test('Home asks for backups once there is a fleet, even without a dataset', () => {
  expect(waitingItems(host(null)).forMe).toEqual([]);
  expect(waitingItems(host(`0x${'1'.repeat(40)}`)).forMe.map(({ id }) => id)).toEqual(['backup', 'backup-network']);
});

test('the sample asks for a backup only after the user has imported a file', () => {
  const idsAfter = (...lastFiles: string[]) =>
    waitingItems({ ...host(null, sampleNetworkName), datasets: { total: 2, lastFiles, stopped: [] } }).forMe.map(({ id }) => id);
  expect(idsAfter(...sampleData.files)).toEqual([]);
  expect(idsAfter(...sampleData.files, 'boiler.csv')).toEqual(['backup']);
});
