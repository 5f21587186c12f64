# Run as root inside a fresh lab host, before its shape. The user "odd" logs in, and has a closed home.
printf '[Service]\nExecStart=/bin/sleep 9999\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/odd.service
useradd -m -u 1500 -s /bin/bash -p '*' odd
cp -R ~deploy/.ssh ~odd/
chown -R odd ~odd
chmod 700 ~odd
echo 'odd ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/odd
