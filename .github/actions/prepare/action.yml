name: Prepare
description: Gives a job the tools that ./dev does not install, user namespaces, and the compiler cache of the build job.
inputs:
  all-languages:
    description: Also install Go, Java and Maven, which only the slow suites need.
    default: "false"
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
    - name: Allow the namespaces of redeliver's sandbox
      shell: bash
      # Some tests run as an ordinary user, and Ubuntu denies namespaces to those, also in a privileged container.
      run: |
        restriction=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
        if [[ -e $restriction ]]; then echo 0 > "$restriction"; fi
    - uses: actions/cache/restore@v5
      with:
        path: ${{ env.CCACHE_DIR }}
        key: ccache-${{ github.sha }}
        restore-keys: ccache-
    # The compilers, actionlint and some servers come from conda-forge.
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - name: Install GCC, CMake, Python and Node.js
      shell: bash
      run: |
        packaging/toolchain.sh /opt/toolchain
        echo /opt/toolchain/bin >> "$GITHUB_PATH"
    - if: inputs.all-languages == 'true'
      uses: actions/setup-go@v6
      with:
        go-version: "1.27"
        cache: false
    - if: inputs.all-languages == 'true'
      name: Install Java and Maven
      shell: bash
      # conda-forge's Maven is too old, so it only fetches the newer one.
      run: |
        micromamba create --yes --quiet --prefix /opt/java --override-channels --channel conda-forge openjdk=25 maven
        ln --symbolic /opt/java/bin/{java,javac} /opt/toolchain/bin
        cd /opt
        java/bin/mvn --quiet --batch-mode dependency:copy -DoutputDirectory=/opt \
          -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin
        tar --extract --file apache-maven-*.tar.gz
        ln --symbolic /opt/apache-maven-*/bin/mvn /opt/toolchain/bin
