/** Makes Electron's installer download through the user's web proxy. */

const proxyVariable = /^https?_proxy$/i;

/**
 * Returns the environment for Electron's installer, which reads the proxy variables only if ELECTRON_GET_USE_PROXY is set.
 * The installer silently ignores all proxy variables if one of them is not a URL. This function therefore adds a missing `http://`, and
 * leaves out an unusable value with a notice. The notice does not show the value, because it may contain a password.
 */
export function environmentWithProxy() {
  const env = { ...process.env };
  for (const name of Object.keys(env).filter((each) => proxyVariable.test(each))) {
    const value = env[name].trim();
    const address = value.includes('://') ? value : `http://${value}`;
    if (/^https?:/i.test(address) && URL.canParse(address)) {
      env[name] = address;
      env.ELECTRON_GET_USE_PROXY = 'true';
    } else {
      delete env[name];
      if (value !== '') console.log(`set-up: ${name} is ignored, because it is not an address such as http://gate.example:3128`);
    }
  }
  return env;
}
