/**
 * Lets a backup copy the ledger (the database of blocks) from a running node. Only the validators' process can read the ledger, and that
 * process can write only to its own folder. So for each connection to its local socket, it makes a copy in that folder and sends the copy's
 * name. The copy is deleted when the connection closes.
 */

import { randomUUID } from 'node:crypto';
import { cp, mkdir, rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { connectToHome, listenInHome } from '../../platform/home/home-socket.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { failureLog } from '../../platform/scheduler/service-scheduler.ts';
import { writing } from '../../platform/system/atomic-file.ts';
import { beginWait } from '../../platform/system/waits.ts';
import { copyLongestLedger, type LedgerSource } from './longest-ledger.ts';

const NO_VALIDATOR = 'none';
const copiesIn = (home: string) => join(home, 'validators', 'copies');

export async function serveLedgerCopies(home: string, running: () => readonly LedgerSource[], log: ServiceLog) {
  await rm(copiesIn(home), { recursive: true, force: true });
  const serve = async (socket: Socket) => {
    const closed = new Promise((resolve) => socket.resume().once('close', resolve));
    const name = randomUUID();
    try {
      await writing(home, () => mkdir(copiesIn(home), { recursive: true, mode: 0o700 }));
      socket.write((await copyLongestLedger(running(), join(copiesIn(home), name))) ? name : NO_VALIDATOR);
      await closed;
    } finally {
      socket.destroy();
      await rm(join(copiesIn(home), name), { recursive: true, force: true });
    }
  };
  const server = await listenInHome(join(home, 'validators'), (socket) => void serve(socket).catch(failureLog(log, 'ledger-not-copied')));
  return { stop: server.close };
}

/**
 * Copies the running node's ledger to `target`. Returns false if no validator of a node runs in `home`.
 * @throws AppError `BACKUP_CHAIN_NOT_COPIED`
 */
export async function copyNodeLedger(home: string, target: string): Promise<boolean> {
  const socket = await connectToHome(join(home, 'validators'));
  if (socket === null) return false;
  using _wait = beginWait("the node's validators to copy the chain");
  try {
    const name = String(await new Promise((resolve) => socket.once('data', resolve).once('close', resolve)));
    if (name === NO_VALIDATOR) return false;
    if (!/^[0-9a-f-]{36}$/.test(name)) throw notCopied();
    await writing(target, () => cp(join(copiesIn(home), name), target, { recursive: true }));
    if (socket.destroyed) throw notCopied();
    return true;
  } finally {
    socket.destroy();
  }
}

function notCopied(): AppError {
  return new AppError('BACKUP_CHAIN_NOT_COPIED', {
    what: "The node's validators did not supply a copy of the chain.",
    consequence: 'No backup was made.',
    remedy: "Find the cause in the node's log, then repeat the backup.",
  });
}
