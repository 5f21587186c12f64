"""The words of a module's `msg` that playbooks test, as in `'No package matching' in result.msg`.

They are an interface: each is worded exactly as ansible-core words it. A message starts with its phrase, because the
test `match` looks only there, and then explains in its own words.
"""

# service, systemd, sysvinit
NO_SERVICE = "Could not find the requested service %s:"
SERVICE_FAILED = "Unable to %s service %s:"

# apt, apt_repository, dpkg_selections, dnf
NO_PACKAGE = "No package matching '%s' is available"
NO_PACKAGES = "No package(s) matching '%s' available"
NO_CANDIDATE = "no available installation candidate for %s"
APT_LOCKED = "Failed to lock apt for exclusive operation"
APT_UPDATE_FAILED = "Failed to update apt cache"
NO_SELECTION = "Failed to find package '%s' to perform selection '%s'."  # compared whole: add nothing to it
DNF_NO_PACKAGE = "Failed to install some of the specified packages"
DNF_UNSOLVED = "Depsolve Error occurred:"
DNF_SIGNATURE = "Failed to validate GPG signature for %s:"
DNF_CHECK_MODE = "Check mode: No changes made, but would have if not in check mode"

# file, copy, and the modules that edit text
NOT_A_FILE = "file (%s) is %s, cannot continue"
NOT_CONVERTED = "refusing to convert from %s to symlink for %s"
NOT_EMPTY = "the directory %s is not empty, refusing to convert it"
NO_LINK_TARGET = "src file does not exist"
NO_OWNER = "chown failed: failed to look up user %s"
NO_FILE_GROUP = "chgrp failed: failed to look up group %s"
NO_SOURCE = "Source %s not found"
NO_DIRECTORY = "Destination directory %s does not exist"
NO_PATH = "Path %s does not exist !"
NO_DESTINATION = "Destination %s does not exist !"
IS_DIRECTORY = "Path %s is a directory !"
FILE_CREATED = "File created"  # this and the next three are compared whole
BLOCK_INSERTED = "Block inserted"
BLOCK_REMOVED = "Block removed"
ATTRIBUTES_CHANGED = "ownership, perms or SE linux context changed"

# unarchive
NO_HANDLER = 'Failed to find handler for "%s".'
NO_ARCHIVE = "Source '%s' does not exist"
NO_UNPACK_DIRECTORY = "dest '%s' must be an existing dir"
ARCHIVE_DOWNLOAD_FAILED = "Failure downloading %s,"

# git
LOCAL_MODIFICATIONS = "Local modifications exist in the destination: %s"
CHECKOUT_FAILED = "Failed to checkout %s"
FETCH_FAILED = "Failed to download remote objects and refs"

# command, shell, and every module that needs a program
NON_ZERO = "The command exited with a non-zero return code"
NOT_STARTED = "Error executing command"
NO_WORKING_DIRECTORY = "Unable to change directory before execution"
NOT_RUN = "%s not run command since '%s' %s"
NO_PROGRAM = 'Failed to find required executable "%s"'

# uri, get_url
WRONG_STATUS = "Status code was %d and not %s:"
REQUEST_FAILED = "Request failed"
CONNECTION_FAILED = "Connection failure"
DOWNLOADED = "OK (%s bytes)"
ALREADY_DOWNLOADED = "file already exists"  # compared whole
NOT_MODIFIED = "HTTP Error 304: Not Modified"  # compared whole
WRONG_CHECKSUM = "The checksum for %s did not match %s;"

# cron, getent, user, mount, sysctl
SYSTEM_CRONTAB = "Will not manage /etc/crontab"
NO_KEY = "One or more supplied key could not be found in the database."
NO_DATABASE = "Missing arguments, or database unknown."
NO_GROUP = "Group %s does not exist"
MOUNT_FAILED = "Error mounting %s:"
UNMOUNT_FAILED = "Error unmounting %s:"
RELOAD_FAILED = "Failed to reload sysctl:"
