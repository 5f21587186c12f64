"""Helpers for modules that call an API: common options and retries."""

import copy
import functools
import random
import time

RATE = {"rate": {"type": "int"}, "rate_limit": {"type": "int"}}
RETRY = {"retries": {"type": "int"}, "retry_pause": {"type": "float", "default": 1}}
AUTH = {
    "api_username": {"type": "str"},
    "api_password": {"type": "str", "no_log": True},
    "api_url": {"type": "str"},
    "validate_certs": {"type": "bool", "default": True},
}


def _merge_specs(base, spec):
    merged = copy.deepcopy(base)
    merged.update(spec or {})
    return merged


def rate_limit_argument_spec(spec=None):
    """Return the argument spec for rate limiting, merged with `spec`."""
    return _merge_specs(RATE, spec)


def retry_argument_spec(spec=None):
    """Return the argument spec for retries, merged with `spec`."""
    return _merge_specs(RETRY, spec)


def basic_auth_argument_spec(spec=None):
    """Return the argument spec for basic authentication, merged with `spec`."""
    return _merge_specs(AUTH, spec)


def rate_limit(rate=None, rate_limit=None):
    """Return a decorator that allows at most `rate` calls in `rate_limit` seconds."""
    pause = float(rate_limit) / float(rate) if rate and rate_limit else 0.0

    def decorate(function):
        last = [0.0]

        @functools.wraps(function)
        def limited(*args, **kwargs):
            rest = pause - (time.monotonic() - last[0])
            if rest > 0:
                time.sleep(rest)
            last[0] = time.monotonic()
            return function(*args, **kwargs)

        return limited

    return decorate


def retry(retries=None, retry_pause=1):
    """Return a decorator that calls a function up to `retries` times, until it returns a true value without raising."""

    def decorate(function):
        @functools.wraps(function)
        def retrying(*args, **kwargs):
            if retries is None:
                return function(*args, **kwargs)
            for _ in range(retries):
                try:
                    result = function(*args, **kwargs)
                except Exception:
                    result = None
                if result:
                    return result
                time.sleep(retry_pause)
            raise Exception("no answer after %d tries" % retries)  # noqa: TRY002  # modules catch a plain Exception

        return retrying

    return decorate


def generate_jittered_backoff(retries=10, delay_base=3, delay_threshold=60):
    """Yield a random delay in seconds for each retry. The upper bound doubles each time, up to `delay_threshold`."""
    for attempt in range(retries):
        yield random.randint(0, min(delay_threshold, delay_base * 2**attempt))


def retry_never(exception_or_result):  # the signature of `should_retry_error`
    """Return False: never retry."""
    return False


def retry_with_delays_and_condition(backoff_iterator, should_retry_error=None):
    """Return a decorator that retries after each delay in `backoff_iterator`.

    An exception is retried only if `should_retry_error(exception)` is true.
    """
    condition = should_retry_error or retry_never
    delays = list(backoff_iterator)

    def decorate(function):
        @functools.wraps(function)
        def retrying(*args, **kwargs):
            for delay in delays:
                try:
                    return function(*args, **kwargs)
                except Exception as error:
                    if not condition(error):
                        raise
                time.sleep(delay)
            return function(*args, **kwargs)

        return retrying

    return decorate
