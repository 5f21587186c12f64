# Runs inside the image of the SELinux host while it is built; $LAB_PUBKEY is the key of its users.
useradd --create-home --shell /bin/bash deploy
for user in root deploy; do
    home=$(getent passwd $user | cut -d: -f6)
    install -d -m 700 -o $user -g $user $home/.ssh
    echo "$LAB_PUBKEY" > $home/.ssh/authorized_keys
    chown $user:$user $home/.ssh/authorized_keys
done
echo 'deploy ALL=(ALL:ALL) NOPASSWD: ALL' > /etc/sudoers.d/deploy
chmod 440 /etc/sudoers.d/deploy

echo selinux > /etc/hostname
echo '127.0.0.1 localhost selinux' > /etc/hosts
: > /etc/resolv.conf
echo '/dev/vda / ext4 defaults 0 0' > /etc/fstab
printf '%s\n' '[Match]' 'Type=ether' '[Network]' 'Address=10.0.2.15/24' > /etc/systemd/network/lab.network
sed -i 's/^SELINUX=.*/SELINUX=enforcing/' /etc/selinux/config
systemctl enable systemd-networkd.service
systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer \
    e2scrub_reap.service fstrim.timer getty.target selinux-autorelabel-mark.service
