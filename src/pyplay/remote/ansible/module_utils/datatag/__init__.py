"""Ansible's data tagging API. pyplay does not keep tags on hosts, so values pass through unchanged."""


def deprecate_value(value, msg, version=None, date=None, collection_name=None, deprecator=None, help_text=None):
    """Return `value` unchanged."""
    return value


def deprecator_from_collection_name(collection_name):
    """Return the deprecator for a collection, which is just its name."""
    return collection_name
