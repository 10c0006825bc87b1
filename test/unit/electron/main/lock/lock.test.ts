/**
 * Tests how the app creates, stores and unlocks the key that seals its data. The tests simulate a system keychain that works, one that is
 * missing, and one that was reset.
 */
import { expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { english } from '../../../../../core/base/sentence.ts';
import type { SecretPurpose } from '../../../../../electron/ipc-contract.ts';
import { emptyInstallation, Installation } from '../../../../../electron/main/installation/installation.ts';
import { AutoLock } from '../../../../../electron/main/lock/auto-lock.ts';
import { Lock, tryDelayMs } from '../../../../../electron/main/lock/lock.ts';
import { stopAfterPurchases } from '../../../../../electron/main/lock/locked-purchases.ts';
import type { PassphraseSealing, SystemKeychain } from '../../../../../electron/main/lock/sealing-key.ts';

/** Creates a fake keychain. It "seals" a text by putting `mark` in front of the text. */
function keychain(mark: string, available = true): SystemKeychain {
  return {
    available,
    backend: available ? 'gnome_libsecret' : 'basic_text',
    seal: async (text) => Buffer.from(`${mark}:${text}`),
    open: async (sealed) => {
      const text = Buffer.from(sealed).toString();
      if (!text.startsWith(`${mark}:`)) throw new Error('cannot decrypt');
      return text.slice(mark.length + 1);
    },
  };
}

const sealing: PassphraseSealing = {
  seal: async (passphrase, key) => Buffer.concat([Buffer.from(passphrase.padEnd(40)), key]),
  open: async (passphrase, sealed) => {
    if (Buffer.from(sealed.subarray(0, 40)).toString() !== passphrase.padEnd(40))
      throw new AppError('SEALED_WRONG_PASSPHRASE', { what: 'Wrong.', consequence: 'None.', remedy: 'Again.' });
    return new Uint8Array(sealed.subarray(40));
  },
};

/** Creates a `Lock` with a simulated user. The user types the entries of `texts` in order, and closes the prompt when none are left. */
function installation(system: SystemKeychain) {
  const texts: string[] = [];
  const asked: SecretPurpose[] = [];
  const problems: string[] = [];
  const events: string[] = [];
  const waits: number[] = [];
  let current = system;
  let isPatient = false;
  let dismiss: (() => void) | undefined;
  let locking = async (): Promise<void> => undefined;
  /** From now on, the simulated user leaves prompts open instead of closing them. */
  const wait = () => {
    isPatient = true;
  };
  const state = new Installation({ read: () => emptyInstallation, write: () => undefined, setAside: () => 'kept' }, () => undefined);
  const lock = new Lock(state, {
    system: async () => current,
    sealing,
    ask: async (purpose, accept) => {
      asked.push(purpose);
      for (let text = texts.shift(); text !== undefined; text = texts.shift()) {
        const problem = await accept(text);
        if (problem === null) return true;
        problems.push(english(problem));
      }
      if (!isPatient) return false;
      return new Promise<boolean>((resolve) => {
        dismiss = () => resolve(false);
      });
    },
    dismiss: () => dismiss?.(),
    unlocked: () => events.push('unlocked'),
    locking: async () => {
      events.push('locking');
      await locking();
    },
    leaving: async () => {
      events.push('leaving');
    },
    changed: () => undefined,
    wait: async (ms) => void waits.push(ms),
  });
  const replace = (next: SystemKeychain) => {
    current = next;
  };
  /** Sets a step to run during locking, while the app's services are stopping. */
  const whileLocking = (step: () => Promise<void>) => {
    locking = step;
  };
  return { lock, texts, asked, problems, events, state, waits, replace, wait, whileLocking };
}

test('with a system keychain, the app creates and unlocks its key without a passphrase', async () => {
  const { lock, asked, events, state } = installation(keychain('mine'));
  expect(lock.state).toBe('first-start');
  expect(() => lock.key()).toThrow(expect.objectContaining({ code: 'LOCKED' }));
  await lock.begin(false);
  const key = lock.key();
  expect([lock.state, key.length, state.state.keychain.mode]).toEqual(['unlocked', 32, 'keychain']);
  await lock.lock();
  expect(lock.state).toBe('locked');
  expect(() => lock.key()).toThrow(expect.objectContaining({ code: 'LOCKED' }));
  await lock.unlock();
  expect(lock.key()).toEqual(key);
  expect(asked).toEqual([]);
  expect(events).toEqual(['unlocked', 'locking', 'unlocked']);
});

test('a postponed choice stays open until it is made, and then protects the same key once', async () => {
  const { lock, texts, state } = installation(keychain('mine'));
  const stored = () => [state.state.keychain.mode, state.state.settings.isKeyChoicePostponed];
  await lock.begin(null);
  const key = lock.key();
  await lock.begin(null);
  await expect(lock.begin(true)).rejects.toMatchObject({ name: 'AbortError' });
  await lock.lock();
  await lock.begin(false);
  expect(stored()).toEqual(['keychain', true]);
  await lock.unlock();
  texts.push('correct horse');
  await lock.begin(true);
  await lock.begin(true);
  expect(stored()).toEqual(['keychain-and-passphrase', false]);
  await lock.lock();
  texts.push('correct horse');
  await lock.unlock();
  expect(lock.key()).toEqual(key);
});

test('without a keychain, the prompt explains why a passphrase is needed and allows a retry', async () => {
  const { lock, asked, texts, problems, state } = installation(keychain('none', false));
  texts.push('short', 'correct horse');
  await lock.begin(false);
  expect(state.state.keychain.mode).toBe('passphrase');
  expect(asked).toEqual([{ kind: 'new-passphrase', reason: 'no-keychain' }]);
  expect(problems[0]).toContain('at least 8');
  const key = lock.key();
  await lock.lock();
  texts.push('wrong horse', 'correct horse');
  await lock.unlock();
  expect(problems[1]).toContain('not the passphrase');
  expect(lock.key()).toEqual(key);
});

test('closing the prompt changes nothing', async () => {
  const { lock, texts } = installation(keychain('none', false));
  await expect(lock.begin(false)).rejects.toMatchObject({ name: 'AbortError' });
  expect(lock.state).toBe('first-start');
  texts.push('correct horse');
  await lock.begin(false);
  await lock.lock();
  await expect(lock.unlock()).rejects.toMatchObject({ name: 'AbortError' });
  expect(lock.state).toBe('locked');
});

test.each([
  ['KEYCHAIN_RESET', 'kwallet6', true, true],
  ['KEYCHAIN_UNAVAILABLE', 'basic_text', false, true],
  ['KEYCHAIN_RESET', 'dpapi', true, false],
  ['KEYCHAIN_UNAVAILABLE', 'keychain', false, false],
])('%s names a change of desktop only on Linux: %s', async (code, backend, available, isNamed) => {
  const { lock, replace } = installation(keychain('gnome'));
  await lock.begin(false);
  await lock.lock();
  replace({ ...keychain('other', available), backend });
  const advice = /changed your desktop.*--password-store=gnome-libsecret.*or a backup/;
  const remedy = isNamed ? expect.stringMatching(advice) : expect.not.stringContaining('desktop');
  await expect(lock.unlock()).rejects.toMatchObject({ code, text: { remedy } });
});

test('a reset keychain is reported before any passphrase prompt, and the stored key is not replaced', async () => {
  const { lock, texts, asked, state, replace } = installation(keychain('mine'));
  texts.push('correct horse');
  await lock.begin(true);
  expect(state.state.keychain.mode).toBe('keychain-and-passphrase');
  const kept = state.state.keychain;
  await lock.lock();
  replace(keychain('reset'));
  await expect(lock.unlock()).rejects.toMatchObject({
    code: 'KEYCHAIN_RESET',
    text: { remedy: expect.stringContaining('24 words') },
  });
  replace(keychain('mine', false));
  await expect(lock.unlock()).rejects.toMatchObject({ code: 'KEYCHAIN_UNAVAILABLE' });
  expect(asked).toHaveLength(1);
  expect(state.state.keychain).toEqual(kept);
  replace(keychain('mine'));
  texts.push('correct horse');
  await lock.unlock();
  expect(lock.state).toBe('unlocked');
});

test('adding, changing or removing a passphrase does not change the key', async () => {
  const { lock, texts, state } = installation(keychain('mine'));
  await lock.begin(false);
  const key = lock.key();
  texts.push('correct horse');
  expect(await lock.changePassphrase()).toBe(true);
  expect(state.state.keychain.mode).toBe('keychain-and-passphrase');
  texts.push('wrong horse');
  expect(await lock.changePassphrase()).toBe(false);
  texts.push('correct horse');
  expect(await lock.removePassphrase()).toBe(true);
  expect(state.state.keychain.mode).toBe('keychain');
  await lock.lock();
  await lock.unlock();
  expect(lock.key()).toEqual(key);
});

test('the passphrase cannot be removed without a keychain', async () => {
  const { lock, texts } = installation(keychain('none', false));
  texts.push('correct horse');
  await lock.begin(true);
  await expect(lock.removePassphrase()).rejects.toMatchObject({ code: 'KEYCHAIN_UNAVAILABLE' });
});

test('each caller gets an independent copy of the key', async () => {
  const { lock } = installation(keychain('mine'));
  await lock.begin(false);
  const copy = lock.key();
  copy.fill(0);
  expect(lock.key().some((byte) => byte !== 0)).toBe(true);
});

test('the app locks after the idle time, on sleep, and when the screen locks', () => {
  let idleSeconds = 0;
  let minutes = 5;
  let locked = 0;
  const heard = new Map<string, () => void>();
  const autoLock = new AutoLock({
    idleSeconds: () => idleSeconds,
    isScreenLocked: async () => false,
    minutes: () => minutes,
    lock: () => locked++,
  });
  autoLock.watch({ on: (event: string, listener: () => void) => heard.set(event, listener) });
  autoLock.poll();
  idleSeconds = 299;
  autoLock.poll();
  expect(locked).toBe(0);
  idleSeconds = 300;
  autoLock.poll();
  expect(locked).toBe(1);
  minutes = 0;
  autoLock.poll();
  expect(locked).toBe(1);
  heard.get('suspend')?.();
  heard.get('lock-screen')?.();
  expect(locked).toBe(3);
});

test('the app notices each time the screen is locked, even if the system sends no event', async () => {
  const screen = [false, true, true, false, true];
  const lockedAt: number[] = [];
  let polls = 0;
  const autoLock = new AutoLock({
    idleSeconds: () => 0,
    isScreenLocked: async () => screen[polls] === true,
    minutes: () => 0,
    lock: () => lockedAt.push(polls),
  });
  for (; polls < screen.length; polls++) await autoLock.pollScreenLock();
  expect(lockedAt).toEqual([1, 4]);
});

/** Locks an app whose vault answers with the numbers of unchecked purchases in `counts`. `onWait` runs before each further question. */
async function lockWithPurchases(counts: number[], onWait: (lock: Lock) => Promise<void> = async () => undefined) {
  const { lock } = installation(keychain('mine'));
  await lock.begin(false);
  await lock.lock();
  const services = { views: () => [{ id: 'vault-1', kind: 'vault', state: 'running' }], call: async () => counts.shift() } as never;
  const firstPoll = Promise.withResolvers<void>();
  const wait = () => firstPoll.promise.then(() => onWait(lock));
  const stop = vi.fn(async () => undefined);
  await stopAfterPurchases({ services, lock, wait, log: expect.unreachable }, 'vault', stop);
  const isStoppedAtOnce = stop.mock.calls.length > 0;
  firstPoll.resolve();
  return { lock, stop, isStoppedAtOnce };
}

test('the lock stops the vaults at once if no purchase needs them', async () => {
  expect(await lockWithPurchases([0])).toMatchObject({ isStoppedAtOnce: true });
});

test('a locked app keeps its vaults until their purchases are checked', async () => {
  const counts = [2, 1, 0];
  const { lock, stop, isStoppedAtOnce } = await lockWithPurchases(counts);
  expect([lock.state, isStoppedAtOnce]).toEqual(['locked', false]);
  await expect.poll(() => stop).toHaveBeenCalledOnce();
  expect(counts).toEqual([]);
});

test('the end of a purchase stops no vault after the user has unlocked the app', async () => {
  const { lock, stop } = await lockWithPurchases([1, 0], (locked) => locked.unlock());
  await expect.poll(() => lock.state).toBe('unlocked');
  await lock.ifLocked(stop);
  expect(stop).not.toHaveBeenCalled();
});

test('without a passphrase, the user may start over only if the keychain has lost the old key', async () => {
  const { lock, state, events, replace } = installation(keychain('mine'));
  const notLost = expect.objectContaining({ code: 'KEY_NOT_LOST' });
  await lock.begin(false);
  await expect(lock.startOver()).rejects.toEqual(notLost);
  await lock.lock();
  await expect(lock.startOver()).rejects.toEqual(notLost);
  expect(state.state.keychain.mode).toBe('keychain');
  replace(keychain('reset'));
  expect(await lock.startOver()).toBe('kept');
  expect(lock.state).toBe('first-start');
  expect(events.at(-1)).toBe('leaving');
  await lock.begin(false);
  expect(lock.state).toBe('unlocked');
});

test('a recovery keeps the key, replaces the passphrase, and changes nothing before its last step', async () => {
  const { lock, texts, state, problems } = installation(keychain('none', false));
  texts.push('the old passphrase');
  await lock.begin(true);
  const key = lock.key();
  await lock.lock();
  const before = state.state;
  texts.push('');
  await expect(lock.unlock()).rejects.toMatchObject({ code: 'PASSPHRASE_FORGOTTEN' });
  await expect(lock.recover(() => Promise.reject(new Error('no words')))).rejects.toThrow('no words');
  const found = key.slice();
  await expect(lock.recover(async () => found)).rejects.toMatchObject({ name: 'AbortError' });
  expect([lock.state, state.state, found]).toEqual(['locked', before, new Uint8Array(32)]);
  texts.push('the new passphrase');
  await lock.recover(async () => key.slice());
  await lock.lock();
  texts.push('the old passphrase', 'the new passphrase');
  await lock.unlock();
  expect([lock.key(), problems.length]).toEqual([key, 1]);
});

test('a user without the passphrase can start over, and go back while the new installation is empty', async () => {
  const { lock, texts, state } = installation(keychain('mine'));
  texts.push('the old passphrase');
  await lock.begin(true);
  const key = lock.key();
  const earlier = state.state;
  await lock.lock();
  expect(await lock.startOver()).toBe('kept');
  await lock.begin(false);
  await lock.goBack(earlier);
  expect(lock.state).toBe('locked');
  texts.push('the old passphrase');
  await lock.unlock();
  expect(lock.key()).toEqual(key);
});

test('an open prompt does not prevent locking', async () => {
  const { lock, wait } = installation(keychain('mine'));
  await lock.begin(false);
  wait();
  const change = lock.changePassphrase();
  await new Promise((resolve) => setImmediate(resolve));
  await lock.lock();
  expect(await change).toBe(false);
  expect(lock.state).toBe('locked');
});

test('the key is unavailable as soon as locking begins, even while services are still stopping', async () => {
  const { lock, whileLocking } = installation(keychain('mine'));
  await lock.begin(false);
  const ends = Promise.withResolvers<void>();
  whileLocking(() => ends.promise);
  const locked = lock.lock();
  await new Promise((resolve) => setImmediate(resolve));
  // No service may get the key now. A service that started now would not be stopped with the others, so it would keep the key while the app
  // is locked.
  expect(() => lock.key()).toThrow(expect.objectContaining({ code: 'LOCKED' }));
  expect(lock.state).toBe('locked');
  const unlocking = lock.unlock();
  await new Promise((resolve) => setImmediate(resolve));
  expect(lock.state).toBe('locked');
  ends.resolve();
  await Promise.all([locked, unlocking]);
  expect(lock.state).toBe('unlocked');
});

test('earlier lock requests do not undo a later unlock', async () => {
  const { lock, texts, wait } = installation(keychain('mine'));
  texts.push('correct horse');
  await lock.begin(true);
  await lock.lock();
  wait();
  const left = expect(lock.unlock()).rejects.toMatchObject({ name: 'AbortError' });
  await new Promise((resolve) => setImmediate(resolve));
  // While the user is idle, the auto-lock fires every few seconds.
  await Promise.all([lock.lock(), lock.lock(), left]);
  texts.push('correct horse');
  await lock.unlock();
  expect(lock.state).toBe('unlocked');
});

test('the delay before the next try grows with each further wrong passphrase, and is reset after the right one', async () => {
  const { lock, texts, waits, problems } = installation(keychain('none', false));
  texts.push('correct horse');
  await lock.begin(false);
  await lock.lock();
  // Reopening the prompt does not reset the delay.
  texts.push('wrong', 'wrong', 'wrong');
  await expect(lock.unlock()).rejects.toMatchObject({ name: 'AbortError' });
  texts.push('wrong', 'wrong', 'correct horse');
  await lock.unlock();
  expect(waits).toEqual([0, 0, 0, 1000, 2000, 4000]);
  expect(problems.at(-1)).toContain('increases the waiting time');
  await lock.lock();
  texts.push('correct horse');
  await lock.unlock();
  expect(waits.at(-1)).toBe(0);
  expect(tryDelayMs(100)).toBe(30_000);
});

test('an unattended start lends the key only to services, and only until they have started', async () => {
  const { lock, state, events } = installation(keychain('mine'));
  await lock.begin(false);
  const key = lock.key();
  await lock.lock();
  const lent: Uint8Array[] = [];
  const start = async () => {
    lent.push(lock.serviceKey());
    expect(() => lock.key()).toThrow(expect.objectContaining({ code: 'LOCKED' }));
  };
  await lock.startUnattended(start);
  state.update({ settings: { ...state.state.settings, continueUnattended: true } });
  await lock.startUnattended(start);
  expect([lent, lock.state, events]).toEqual([[key], 'locked', ['unlocked', 'locking']]);
  expect(() => lock.serviceKey()).toThrow(expect.objectContaining({ code: 'LOCKED' }));
});

test('with a passphrase, nothing starts unattended and nothing is asked', async () => {
  const { lock, state, texts, asked } = installation(keychain('mine'));
  texts.push('a long and unusual passphrase');
  await lock.begin(true);
  await lock.lock();
  state.update({ settings: { ...state.state.settings, continueUnattended: true } });
  await lock.startUnattended(() => Promise.reject(new Error('started')));
  expect(asked).toMatchObject([{ kind: 'new-passphrase' }]);
});
