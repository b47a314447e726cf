name: Prepare
description: Gives a job the tools that ./dev does not install, and the compiler cache of the build job.
runs:
  using: composite
  steps:
    - name: Install ccache
      shell: bash
      # The checkout belongs to the runner's user, and the job runs as root.
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get update
        apt-get install --yes --no-install-recommends bzip2 ccache
    - uses: actions/cache/restore@v4
      with:
        path: ${{ env.CCACHE_DIR }}
        key: ccache-${{ github.sha }}
        restore-keys: ccache-
    # The playground's compiler, actionlint and some servers come from conda-forge.
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
