/**
 * The bridge between the secret window's page and the main process. The secret window handles recovery phrases and passphrases.
 * The bridge exposes only that window's two channels.
 */
import { contextBridge, ipcRenderer } from 'electron';
import { secretContract } from '../ipc-contract.ts';

contextBridge.exposeInMainWorld('vouchsafeSecret', {
  call: (channel: string, value: unknown) => {
    if (!Object.hasOwn(secretContract, channel)) throw new TypeError(`no channel ${channel}`);
    return ipcRenderer.invoke('secret', channel, value);
  },
});
