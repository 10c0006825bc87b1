/** The bridge of the secret window, which handles recovery phrases and passphrases. It exposes only that window's two channels. */
import { contextBridge, ipcRenderer } from 'electron';
import { secretContract } from '../ipc-contract.ts';

contextBridge.exposeInMainWorld('vouchsafeSecret', {
  call: (channel: string, value: unknown) => {
    if (!Object.hasOwn(secretContract, channel)) throw new TypeError(`no channel ${channel}`);
    return ipcRenderer.invoke('secret', channel, value);
  },
});
