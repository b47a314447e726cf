# Add this job to .gitlab-ci.yml, and put the redeliver wheel into vendor/.
test-worker:
  image: python:3.11-bookworm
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
