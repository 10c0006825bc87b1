/** The dependencies of the deb and the rpm. electron-builder.yml extends these settings. */
import { debianDependencies, rpmDependencies } from '../setup/linux-libraries.mjs';

/** Electron opens links and folders with xdg-open. */
const programs = ['xdg-utils'];

export default {
  // By default, the deb would recommend libappindicator, which Electron does not use.
  deb: { depends: [...debianDependencies(), ...programs], recommends: [] },
  rpm: { depends: [...rpmDependencies(), ...programs] },
};
