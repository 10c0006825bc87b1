/**
 * Three narrower views of `OpenHome`, the class that represents a member's open home. A function takes the smallest view that it needs.
 * Its signature then shows whether it works offline, reads the chain, or can spend money.
 */
import type { OpenHome } from './open-home.ts';

type Storage = 'home' | 'documents' | 'record' | 'records' | 'tables' | 'folders' | 'receivedFolder';

/** The home's files and keys. A function that takes this works offline. A standalone home lacks `network`. */
export type LocalHome = Pick<OpenHome, Storage | 'isStandalone' | 'network' | 'pseudonyms' | 'keysOf' | 'clock' | 'random' | 'transfer'>;

/** Adds read access to the chain, which can fail while offline. */
export type ReadingHome = LocalHome & Pick<OpenHome, 'index' | 'chain' | 'trade'>;

/** Adds proving, sending transactions and calling services. It exposes neither the recovery phrase nor the membership. */
export type TradingHome = ReadingHome &
  Pick<OpenHome, 'engine' | 'parameters' | 'prover' | 'checkKeys' | 'outbox' | 'coins' | 'pkg' | 'proxies'>;
