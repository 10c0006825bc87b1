# Runs both long suites every night, on request, and before a release (release.yml).
# Each suite is split into six jobs, because a whole suite can take more than four hours on a slow runner.
name: long

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

# Only the official Electron may test a release. A called workflow does not inherit the variables of release.yml.
env:
  VOUCHSAFE_NO_ELECTRON_FALLBACK: "1"
  # The full volumes: every simulated run without its planted fault, and a trade after a ceremony of the real circuits.
  MEMBERS_ALL_RUNS: "1"
  CEREMONY_SIZE: real

jobs:
  suite:
    name: ${{ matrix.name }} ${{ matrix.shard }}
    strategy:
      fail-fast: false
      matrix:
        name: [e2e, long]
        shard: [1, 2, 3, 4, 5, 6]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - name: Install Electron's system libraries and a virtual desktop
        run: |
          sudo apt-get update
          sudo apt-get install -y libgtk-3-0t64 libnss3 libasound2t64 libgbm1
          sudo apt-get install -y xvfb xauth dbus dbus-x11 gnome-keyring libsecret-tools fontconfig fonts-dejavu-core
          # Chromium's sandbox needs user namespaces, which this system forbids otherwise.
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install the programs that the long tests call
        if: matrix.name == 'long'
        run: |
          sudo apt-get install -y --no-install-recommends systemd-container fish zsh prometheus jq influxdb influxdb-client nftables nginx-light caddy pebble sqlite3 spin
          # The tests start their own servers.
          sudo systemctl stop prometheus influxdb nginx caddy
          create() { "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$@"; }
          create "$RUNNER_TEMP/tools" micromamba actionlint shellcheck docker-compose mosquitto python=3.12 asyncua pecos z3-solver=4.16
          create ./build/bucket-servers minio-server seaweedfs
          create ./build/node-newest nodejs
          printf '%s\n' "$RUNNER_TEMP/tools/bin" "$RUNNER_TEMP/tools/sbin" >> "$GITHUB_PATH"
      - run: npm run check:all -- ${{ matrix.name }} --shard ${{ matrix.shard }}/6
      - name: Keep the results, and the pictures of failures
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: results-${{ matrix.name }}-${{ matrix.shard }}
          path: |
            build/checks
            build/screenshots
