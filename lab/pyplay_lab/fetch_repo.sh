# Runs on the controller while the image is built; $1 is the image's root.
APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" apt-get -qq --yes --no-install-recommends --download-only install $LAB_REPO_PACKAGES
mkdir -p "$1/opt/repo"
mv "$1"/var/cache/apt/archives/*.deb "$1/opt/repo/"
