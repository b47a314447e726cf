"""Koed00/django-q#183: a job that takes longer than `retry` runs again.

It takes Django's commands, or `send KEY`.
"""

import multiprocessing
import os
import sys
import time

import django
from django.conf import settings
from django.core.mail import send_mail
from django.core.management import execute_from_command_line


def report(key):
    time.sleep(90)
    send_mail(f"Report {key}", "It is ready.", "app@shop.test", ["user@shop.test"])


if __name__ == "__main__":
    # The cluster's processes must inherit the settings, and Python 3.14 no longer forks by default.
    multiprocessing.set_start_method("fork")
    limits = {"retry": 600, "timeout": 300} if "FIXED" in os.environ else {"retry": 60}
    settings.configure(
        SECRET_KEY="test",
        INSTALLED_APPS=["django_q"],
        DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}},
        EMAIL_HOST=os.environ["SMTP_HOST"],
        EMAIL_PORT=os.environ["SMTP_PORT"],
        Q_CLUSTER={"orm": "default", "workers": 2, "poll": 2, "guard_cycle": 5, "scheduler": False, **limits},
    )
    django.setup()
    if sys.argv[1] == "send":
        from django_q.tasks import async_task

        async_task("django_q_app.report", sys.argv[2])
    else:
        execute_from_command_line()
