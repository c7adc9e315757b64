rules:
  unpinned-uses:
    config:
      # These actions are named by tag, because their commit hashes have not been verified against GitHub yet. Remove this
      # exception when they are pinned. The job that holds the release's secrets uses only GitHub's own actions.
      policies:
        actions/*: ref-pin
        mamba-org/setup-micromamba: ref-pin
