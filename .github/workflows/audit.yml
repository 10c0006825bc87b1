# Looks for known vulnerabilities in the locked packages (docs/releasing.md#dependencies).
name: audit

on:
  schedule:
    - cron: "23 5 * * *"
  pull_request:
    paths: [package.json, package-lock.json, .github/workflows/audit.yml]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version-file: .nvmrc
          package-manager-cache: false
      - name: Leave out what the frozen contracts and circuits are built from
        run: npm uninstall --package-lock-only --ignore-scripts @openzeppelin/contracts circom2 circomlib solc
      # Development packages count too, because Electron and the libraries of the pages are among them.
      - run: npm audit --package-lock-only --audit-level=high
