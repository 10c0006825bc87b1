# Package settings (docs/releasing.md). scripts/package/package-app.mjs adds the publisher's update URL and key, homepage and maintainer.
extends: file:scripts/package/linux-dependencies.mjs
appId: org.vouchsafe.app
productName: Vouchsafe
copyright: Copyright © The Vouchsafe authors. GPL-3.0-or-later

directories:
  output: build/package
  buildResources: resources/icons

# Reuses the runtime that the set-up downloaded and verified.
electronDist: node_modules/electron/dist
electronLanguages: [en-US, de]

# Main, services, pages and preload scripts are bundled. Threads and some child processes run the TypeScript sources directly.
files:
  - package.json
  - LICENSE
  - electron/**/*.{ts,json}
  - "!electron/build*.ts"
  - "!electron/preload/**"
  - "!electron/main/**"
  - core/**/*.{ts,mjs}
  - "!core/**/*.d.ts"
  - circuits/circuits.json
  - circuits/first-keys.json
  - circuits/groth16/{ceremony,poseidon,poseidon-plain,prover}.wasm
  - build/app/**
  - build/main/**
  - build/services/**
  - build/artifacts.json
  - resources/sample/**
  # Bundled into the pages by Vite.
  - "!**/node_modules/{react,react-dom,scheduler}/**"
  # Leaves out the unused files of npm packages: sources, duplicate module formats, source maps and browser builds.
  - "!**/node_modules/**/*.{map,ts,mts,cts,tsx,tsbuildinfo,flow,md,markdown,html,png,tgz}"
  - "!**/node_modules/**/*.{c,cc,cpp,h,hpp,gyp,gypi,m4,java,sage,py,sh,wat}"
  - "!**/node_modules/**/{eslint.config.js,karma.conf.js,test.js,.github,.vscode}"
  - "!**/node_modules/**/{test,tests,__tests__,example,examples,benchmark,benchmarks}/**"
  - "!**/node_modules/*/prebuilds/!(${platform}*)/**"
  - "!**/node_modules/ethers/{dist,lib.commonjs,src.ts}/**"
  - "!**/node_modules/@ethereumjs/*/dist/cjs/**"
  - "!**/node_modules/@hpke/*/script/**"
  - "!**/node_modules/zod/**/*.cjs"
  - "!**/node_modules/snarkjs/build/**"
  - "!**/node_modules/circom_runtime/c/**"
  - "!**/node_modules/ffjavascript/build/browser.esm.js"
  - "!**/node_modules/csv-parse/dist/**"
  - "!**/node_modules/mcl-wasm/browser/**"
  - "!**/node_modules/tus-js-client/{dist,demos}/**"
  - "!**/node_modules/tus-js-client/lib.*/browser/**"
  - "!**/node_modules/secp256k1/src/**"
  - "!**/node_modules/classic-level/deps/**"
  - "!**/node_modules/mqtt/dist/**"
  - "!**/node_modules/@bufbuild/protobuf/dist/cjs/**"
  - "!**/node_modules/cborg/bench/**"
  - "!**/node_modules/tsyringe/dist/{esm5,esm2015}/**"
  # Used only by the command lines of mqtt and node-opcua-pki.
  - "!**/node_modules/{commist,help-me,command-line-args,command-line-usage,table-layout,wordwrapjs,chalk-template}/**"
  # Used only by the snarkjs command line, the build of ejs and the Bare runtime.
  - "!**/node_modules/{bfj,bluebird,jsonpath,underscore,static-eval,escodegen,esprima,jake,async}/**"
  - "!**/node_modules/{bare-buffer,bare-events,bare-fs,bare-os,bare-path,bare-stream,bare-url}/**"

# Circuits, keys and contracts stay outside the archive: they are large, and proxies serve them as files. The archive has their hashes.
extraResources:
  - from: build/artifacts
    to: artifacts

asar: true
asarUnpack:
  - "**/*.node"
npmRebuild: false
afterPack: scripts/package/after-pack.mjs

electronFuses:
  runAsNode: false
  enableCookieEncryption: true
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  loadBrowserProcessSpecificV8Snapshot: false
  grantFileProtocolExtraPrivileges: false
  # Setting fuses breaks the ad-hoc signature, without which Apple silicon starts no program.
  resetAdHocDarwinSignature: true

# The default toolset makes an AppImage that needs FUSE 2, which current systems lack.
toolsets:
  appimage: "1.0.3"

protocols:
  - name: Vouchsafe
    schemes: [vouchsafe]

fileAssociations:
  - ext: vouchsafe-share
    name: Vouchsafe invitation
    mimeType: application/x-vouchsafe-share
  - ext: vouchsafe-invitation
    name: Vouchsafe network invitation
    mimeType: application/x-vouchsafe-invitation

# scripts/package/signing.mjs sets the address for updates of a signed package, and adds -unsigned to the name of any other installer.
publish: null

artifactName: vouchsafe-${version}-${os}-${arch}.${ext}

# Desktops use this name to match a window to the app.
extraMetadata:
  desktopName: vouchsafe.desktop

linux:
  executableName: vouchsafe
  syncDesktopName: true
  icon: resources/icons/linux
  category: Utility
  synopsis: Vouch for data, share it safely
  target: [AppImage, deb, rpm]
  extraFiles:
    - from: scripts/package/linux/vouchsafe
      to: bin/vouchsafe

# scripts/package/linux-files.mjs makes build/linux.
rpm:
  afterInstall: build/linux/after-install.sh
  afterRemove: build/linux/after-remove.sh
  fpm:
    - scripts/package/linux/systemd/=/usr/lib/systemd/system
    - scripts/package/linux/sysusers.conf=/usr/lib/sysusers.d/vouchsafe.conf
    - build/linux/completion.bash=/usr/share/bash-completion/completions/vouchsafe
    - build/linux/completion.fish=/usr/share/fish/vendor_completions.d/vouchsafe.fish
    - build/linux/completion.zsh=/usr/share/zsh/site-functions/_vouchsafe

deb:
  afterInstall: build/linux/after-install.sh
  afterRemove: build/linux/after-remove.sh
  fpm:
    - scripts/package/linux/systemd/=/usr/lib/systemd/system
    - scripts/package/linux/sysusers.conf=/usr/lib/sysusers.d/vouchsafe.conf
    - build/linux/completion.bash=/usr/share/bash-completion/completions/vouchsafe
    - build/linux/completion.fish=/usr/share/fish/vendor_completions.d/vouchsafe.fish
    - build/linux/completion.zsh=/usr/share/zsh/vendor-completions/_vouchsafe

# Windows on ARM runs the x64 package, because classic-level has no binary for it.
win:
  icon: resources/icons/vouchsafe.ico
  target: nsis
  extraFiles:
    - from: scripts/package/windows/vouchsafe.cmd
      to: bin/vouchsafe.cmd

nsis:
  oneClick: false
  perMachine: false
  include: scripts/package/windows/installer.nsh
  # Uninstalling keeps networks and identities.
  deleteAppDataOnUninstall: false

mac:
  icon: resources/icons/vouchsafe.icns
  category: public.app-category.utilities
  target: [dmg, zip]
  extendInfo:
    NSLocalNetworkUsageDescription: Vouchsafe reads data from your machines, and connects to your network's servers.
  hardenedRuntime: true
  gatekeeperAssess: false
  entitlements: scripts/package/entitlements.mac.plist
  entitlementsInherit: scripts/package/entitlements.mac.plist
  # Notarization is skipped unless APPLE_API_KEY, APPLE_API_KEY_ID and APPLE_API_ISSUER are set.
  notarize: true
