"""HTTP for installs and mirrors: credentials, retries, downloads that resume."""
