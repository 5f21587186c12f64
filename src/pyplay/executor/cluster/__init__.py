"""The executor that runs tasks on other machines, with Celery. Start at `pool`; a worker starts at `app`."""
