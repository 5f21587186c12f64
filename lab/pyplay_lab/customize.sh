# Runs inside the image while it is built; $LAB_PUBKEY is the lab's public key.
for user in deploy ops plain suser; do useradd --create-home --shell /bin/bash $user; done
printf '%s\n' root:root-pass ops:ops-pass suser:suser-pass | chpasswd
for user in root deploy ops plain; do
    home=$(getent passwd $user | cut -d: -f6)
    install -d -m 700 -o $user -g $user $home/.ssh
    echo "$LAB_PUBKEY" > $home/.ssh/authorized_keys
    chown $user:$user $home/.ssh/authorized_keys
done
echo 'deploy ALL=(ALL:ALL) NOPASSWD: ALL' > /etc/sudoers.d/deploy
echo 'ops ALL=(ALL:ALL) ALL' > /etc/sudoers.d/ops
chmod 440 /etc/sudoers.d/*

mkdir -p /opt/pythons /mnt/small
echo 'tmpfs /mnt/small tmpfs size=1m,mode=1777 0 0' > /etc/fstab
cat > /etc/systemd/system/lab-net.service <<'EOF'
[Unit]
Description=Static address on the lab's network
Wants=network.target
Before=network.target
[Service]
Type=oneshot
RemainAfterExit=yes
EnvironmentFile=/etc/lab-net
ExecStart=/sbin/ip link set host0 address ${MAC} up
ExecStart=/sbin/ip address replace ${ADDRESS}/24 dev host0
ExecStart=/sbin/ip route replace default via ${GATEWAY}
# The default route is there for facts. TCP and UDP cannot use it: they reach the lab's own networks only.
ExecStart=/sbin/ip rule add pref 100 lookup main suppress_prefixlength 0
ExecStart=/sbin/ip rule add pref 101 dport 1-65534 unreachable
[Install]
WantedBy=multi-user.target
EOF
systemctl enable lab-net.service
systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer \
    e2scrub_reap.service fstrim.timer console-getty.service getty.target systemd-resolved.service

# Where the image has sudo-rs and the Rust coreutils, h3 uses them in place of sudo and GNU's coreutils.
if [ -e /usr/bin/sudo-rs ]; then
    cat > /opt/use-rust <<'EOF'
#!/bin/sh -e
for path in $(dpkg -L coreutils | grep -E '^/usr/s?bin/.'); do
    program=/usr/lib/cargo/bin/coreutils/${path##*/}
    if [ -e "$program" ]; then ln -sf "$program" "$path"; fi
done
ln -sf /usr/lib/cargo/bin/sudo /usr/bin/sudo
ln -sf /usr/lib/cargo/bin/visudo /usr/sbin/visudo
EOF
    chmod 755 /opt/use-rust
    cat > /etc/systemd/system/lab-rust.service <<'EOF'
[Unit]
Description=sudo-rs and the Rust coreutils
ConditionHost=h3
Before=ssh.service
[Service]
Type=oneshot
ExecStart=/opt/use-rust
[Install]
WantedBy=multi-user.target
EOF
    systemctl enable lab-rust.service
fi

# The package demo, 1.0 and 2.0: a command, a conffile that differs, a service.
for version in 1.0 2.0; do
    tree=$(mktemp -d); chmod 755 $tree
    mkdir -p $tree/DEBIAN $tree/usr/bin $tree/etc $tree/lib/systemd/system
    printf '%s\n' 'Package: demo' "Version: $version" 'Architecture: all' 'Section: misc' \
        'Maintainer: lab <lab@localhost>' 'Priority: optional' \
        'Description: demo package of the lab' > $tree/DEBIAN/control
    echo /etc/demo.conf > $tree/DEBIAN/conffiles
    printf '# shipped with demo %s\ngreeting = hello\n' $version > $tree/etc/demo.conf
    printf '#!/bin/sh\necho "demo %s"\n' $version > $tree/usr/bin/demo
    cat > $tree/lib/systemd/system/demo.service <<'EOF'
[Unit]
Description=Demo service of the lab
[Service]
ExecStartPre=/bin/sh -c 'echo started >> /run/demo.log'
ExecStart=/bin/sleep infinity
ExecReload=/bin/sh -c 'echo reloaded >> /run/demo.log'
[Install]
WantedBy=multi-user.target
EOF
    cat > $tree/DEBIAN/postinst <<'EOF'
#!/bin/sh
set -e
[ -d /run/systemd/system ] || exit 0
case "$DPKG_MAINTSCRIPT_NAME $1" in
"postinst configure") systemctl daemon-reload; systemctl -q enable demo; systemctl restart demo ;;
"prerm remove") systemctl -q disable --now demo ;;
postrm*) systemctl daemon-reload ;;
esac
EOF
    chmod 755 $tree/usr/bin/demo $tree/DEBIAN/postinst
    cp $tree/DEBIAN/postinst $tree/DEBIAN/prerm
    cp $tree/DEBIAN/postinst $tree/DEBIAN/postrm
    dpkg-deb --root-owner-group --build $tree /opt/repo/demo_${version}_all.deb
    rm -r $tree
done
cd /opt/repo
for deb in *.deb; do
    dpkg-deb -f $deb
    printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' \
        $deb $(stat -c %s $deb) $(sha256sum < $deb | cut -d' ' -f1)
done > Packages
printf '%s\n' 'Origin: lab' 'Label: lab' 'Suite: stable' "Codename: $(. /etc/os-release; echo $VERSION_CODENAME)" \
    "Date: $(date -Ru)" 'SHA256:' \
    " $(sha256sum < Packages | cut -d' ' -f1) $(stat -c %s Packages) Packages" > Release
chmod -R a+rX /opt/repo
cp /etc/apt/sources.list /opt/debian.list # for `lab download`
rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*
echo 'deb [trusted=yes] file:/opt/repo ./' > /etc/apt/sources.list
apt-get -qq update
rm -f /etc/ssh/ssh_host_*
