# Add this job to .gitlab-ci.yml, and put the redeliver wheel into vendor/.
#
# redeliver's sandbox needs user namespaces, and the job fails with exit code 64 if they are denied. A job cannot
# allow them itself. For a Docker runner that is not privileged, add this to [runners.docker] in its config.toml:
#
#   security_opt = ["seccomp:unconfined", "apparmor:unconfined"]
#
# On an Ubuntu 24.04 host, also run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
test-worker:
  image: python:3.15
  timeout: 15 minutes
  script:
    - pip install --no-index --find-links vendor redeliver
    - pip install --requirement requirements.txt
    - redeliver test --out found --seconds 600 --effects-in 'paid:{}' -- python3 worker.py
  artifacts:
    when: always
    paths:
      - found
    reports:
      junit: found/junit.xml
