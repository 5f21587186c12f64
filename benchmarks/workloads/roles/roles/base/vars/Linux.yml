base_directories: [etc, etc/sites, log, www]
