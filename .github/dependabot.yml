version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # The wait gives the registry time to remove a hijacked release. Security updates do not wait.
    cooldown:
      default-days: 7
    commit-message:
      prefix: packages
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    # Another version can change the frozen contracts and circuits (docs/recipes.md).
    ignore:
      - dependency-name: "@openzeppelin/contracts"
      - dependency-name: circom2
      - dependency-name: circomlib
      - dependency-name: solc
      # Another version can change which blocks are valid (docs/releasing.md).
      - dependency-name: "@ethereumjs/*"

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    commit-message:
      prefix: ci
    groups:
      actions:
        patterns: ["*"]
