"""A Django project in one file that sends a digest every minute. It takes the arguments of manage.py."""

import os

import django
from django.conf import settings
from django.core.mail import send_mail
from django.core.management import execute_from_command_line
from django.tasks import task

settings.configure(
    INSTALLED_APPS=["steady_queue"],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}},
    TASKS={"default": {"BACKEND": "steady_queue.backend.SteadyQueueBackend", "QUEUES": ["default"]}},
    EMAIL_HOST=os.environ["SMTP_HOST"],
    EMAIL_PORT=os.environ["SMTP_PORT"],
    TIME_ZONE="UTC",
)
django.setup()

from steady_queue.recurring_task import recurring  # noqa: E402  It needs the settings.


@recurring(schedule="* * * * *", key="digest")
@task()
def digest():
    send_mail("Your digest", "News", "shop@shop.test", ["ann@shop.test"])


execute_from_command_line()
