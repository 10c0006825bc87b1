# Runs the README's test command on all three systems, and the integration tests on Linux.
# Windows and macOS also run the part of the integration tests that is made for every system.
# The headless tests, which include the demo, also run on the newest Node, because commands run on the user's Node.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A failed download must fail the run, instead of testing a third party's build of an older Electron.
env:
  VOUCHSAFE_NO_ELECTRON_FALLBACK: "1"

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  suite:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, windows-2025, macos-26]
        command: [npm test]
        include:
          - runner: ubuntu-24.04
            command: npm run test:integration
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version-file: .nvmrc
          cache: npm
      - name: Install Electron's system libraries and a virtual desktop
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update
          sudo apt-get install -y libgtk-3-0t64 libnss3 libasound2t64 libgbm1
          sudo apt-get install -y xvfb xauth dbus dbus-x11 gnome-keyring fontconfig fonts-dejavu-core
          # Chromium's sandbox needs user namespaces, which this system forbids otherwise.
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: ${{ matrix.command }}
      - if: runner.os != 'Linux'
        shell: bash
        run: |
          npm run test:integration -- '--project=expensive*'
          npm run e2e -- newcomer

  newest-node:
    strategy:
      fail-fast: false
      matrix:
        script: [test, "test:integration"]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: latest
          check-latest: true
          cache: npm
      - name: Install Electron's system libraries
        run: |
          sudo apt-get update
          sudo apt-get install -y libgtk-3-0t64 libnss3 libasound2t64 libgbm1
          # Chromium's sandbox needs user namespaces, which this system forbids otherwise.
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm run ${{ matrix.script }} -- --node node

  # The oldest version that scripts/setup/node-versions.mjs allows.
  oldest-node:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26.0.0
          cache: npm
      - run: npm run demo

  # Installs the npm package, and runs a node, a member and a delegate as real services of each system.
  service:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, windows-2025, macos-26]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version-file: .nvmrc
          check-latest: true
          cache: npm
      - run: npm pack
      - run: npm install --global ./vouchsafe-*.tgz
      - run: node scripts/package/try-system-service.mjs "$(npm root --global)/vouchsafe/scripts/vouchsafe.mjs" install crash check uninstall
      - name: Show the logs of the services
        if: failure()
        run: |
          shopt -s nullglob
          tail -n 50 /var/lib/vouchsafe-services/*/service.log {"/Library/Application Support","/c/Program Files"}/"Vouchsafe Services"/*/service.log < /dev/null
