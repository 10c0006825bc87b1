/** Locks the app when the user has been idle for some time, when the machine sleeps, and when the desktop is locked. */
import { execFile } from 'node:child_process';

export interface AutoLockPorts {
  idleSeconds(): number;
  /** This function is polled, because Linux sends no event when the screen locks. */
  isScreenLocked(): Promise<boolean>;
  /** The idle time before locking. 0 means never. */
  minutes(): number;
  lock(): void;
}

/** The part of Electron's powerMonitor that is used here. */
export interface PowerEvents {
  on(event: 'suspend', listener: () => void): unknown;
  on(event: 'lock-screen', listener: () => void): unknown;
}

const pollEveryMs = 15_000;

/** Runs until the app exits. */
export class AutoLock {
  readonly #ports: AutoLockPorts;
  #isScreenLocked = false;

  constructor(ports: AutoLockPorts) {
    this.#ports = ports;
  }

  watch(power: PowerEvents): void {
    power.on('suspend', () => this.#ports.lock());
    power.on('lock-screen', () => this.#ports.lock());
    setInterval(() => {
      this.poll();
      void this.pollScreenLock();
    }, pollEveryMs).unref();
  }

  /**
   * Locks the app only when the screen changes from unlocked to locked.
   * Without this rule, a desktop that always reports "locked" would lock the app at every poll.
   */
  async pollScreenLock(): Promise<void> {
    const wasLocked = this.#isScreenLocked;
    this.#isScreenLocked = await this.#ports.isScreenLocked();
    if (this.#isScreenLocked && !wasLocked) this.#ports.lock();
  }

  /** Locks if the user has been idle for long enough. */
  poll(): void {
    const minutes = this.#ports.minutes();
    if (minutes > 0 && this.#ports.idleSeconds() >= minutes * 60) this.#ports.lock();
  }
}

/** Returns whether systemd-logind reports this user's session as locked. Returns false on a system without logind. */
export function hasLockedHint(): Promise<boolean> {
  if (process.platform !== 'linux') return Promise.resolve(false);
  const args = ['show-session', 'auto', '--property=LockedHint', '--value'];
  return new Promise((resolve) => execFile('loginctl', args, { timeout: pollEveryMs }, (_, output) => resolve(output.trim() === 'yes')));
}
