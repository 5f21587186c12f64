"""Find a locale in which programs print English in UTF-8."""


def get_best_parsable_locale(module, preferences=None, raise_on_locale=False):
    """Return the first locale in `preferences` that the host has, or "C". By default, UTF-8 locales are preferred.

    If the locales cannot be listed, this returns "C", or raises RuntimeWarning if `raise_on_locale` is set.
    """
    wanted = preferences or ("C.utf8", "C.UTF-8", "en_US.utf8", "en_US.UTF-8", "C", "POSIX")
    try:
        program = module.get_bin_path("locale")
        if not program:
            raise RuntimeWarning("the program `locale` was not found")
        rc, out, err = module.run_command([program, "-a"])
        if rc != 0:
            raise RuntimeWarning("`locale -a` exited with status %d: %s" % (rc, err))
    except RuntimeWarning:
        if raise_on_locale:
            raise
        return "C"
    available = out.strip().splitlines()
    return next((name for name in wanted if name in available), "C")
