"""Mocks of the services that inventory plugins ask, written from the plugins' requests. AWS is moto.

Each function takes a request, and returns the data of the answer, or None for 404.
"""

import base64
import json
import re
from functools import cache
from urllib.parse import parse_qsl, urlsplit

MACHINES = [  # name, role, stage, state, zone
    ("web1", "web-front", "live", "running", "a"),
    ("web2", "web-front", "test", "stopped", "b"),
    ("db1", "db main", "live", "running", "a"),
    ("spare", "", "test", "running", "b"),
]
NOTE = "{{ 6 * 7 }}"  # a service's text must not be rendered


def numbered():
    return enumerate(MACHINES, 1)


def netbox(request):
    def ref(number, slug, **more):
        return {"id": number, "name": slug.title(), "slug": slug, **more}

    def machine(n, name, role, stage, state, zone):
        site, address = ref(1 + (zone == "b"), f"site-{zone}"), {"id": n, "address": f"192.0.2.{n}/24"}
        return {
            "id": n,
            "name": name,
            "site": site,
            "role": ref(1 + (role == "db main"), "any"),
            "serial": f"S{n}",
            "status": {"value": "active" if state == "running" else "offline"},
            "tags": [ref(n, stage)],
            "primary_ip": address,
            "primary_ip4": address,
            "oob_ip": {"address": f"198.51.100.{n}/24"},
            "rack": ref(1, "r1"),
            "tenant": ref(1, "acme"),
            "platform": ref(1, "debian"),
            "location": None,
            "device_type": ref(1, "box", manufacturer=ref(1, "maker")),
            "custom_fields": {"alias": f"{name}.alias", "stage": stage, "size": n, "none": None},
            "config_context": {"ntp": ["192.0.2.123"], "note": NOTE, "ratio": 0.5},
            "local_context_data": {"local": True},
            "virtual_chassis": {"name": "stack", "master": {"id": 1}} if n == 1 else None,
        }

    def site(n, zone):
        return ref(n, f"site-{zone}", prefix_count=1, region={"id": 2}, group={"id": 1}, time_zone="Asia/Tokyo")

    machines = [machine(n, *row) for n, row in numbered()]
    filters = {"get": {"parameters": [{"name": name} for name in ("name", "status", "tag", "has_primary_ip")]}}
    assigned = {"assigned_object_id": 1, "assigned_object_type": "dcim.interface", "assigned_object": {}}
    tables = {
        "dcim/devices": machines[:3],
        "virtualization/virtual-machines": [{**machines[3], "cluster": ref(1, "c1"), "vcpus": 2.0, "memory": 512}],
        "dcim/sites": [site(1, "a"), site(2, "b")],
        "dcim/regions": [ref(1, "world", parent=None), ref(2, "north", parent={"id": 1})],
        "dcim/device-roles": [ref(1, "web-front"), ref(2, "db")],
        "dcim/locations": [ref(1, "cellar", site={"id": 1})],
        "dcim/interfaces": [ref(1, "eth0", device={"id": 1}, count_ipaddresses=1, tags=[])],
        "virtualization/interfaces": [],
        "virtualization/virtual-disks": [ref(1, "root", virtual_machine={"id": 4})],
        "ipam/ip-addresses": [{"id": 1, "address": "192.0.2.1/24", "dns_name": "web1.dns.test", **assigned}],
        "ipam/services": [{"id": 1, "name": "ssh", "parent_object_type": "dcim.device", "parent_object_id": 1}],
        "ipam/prefixes": [{"prefix": "192.0.2.0/24", "scope_type": "dcim.site", "scope": {"id": 1}}],
    }
    path = request.path.removeprefix("/api/").strip("/")
    if path == "status":
        return {"netbox-version": "4.3.2"}
    if path == "schema":
        return {"info": {"version": "4.3.2"}, "paths": {f"/api/{name}/": filters for name in list(tables)[:2]}}
    rows = tables.get(path, [ref(1, "only")])
    for key, field in ("name", lambda row: row["name"]), ("status", lambda row: row["status"]["value"]):
        rows = [row for row in rows if key not in request.args or field(row) in request.args.getlist(key)]
    return {"results": rows, "next": None}


def proxmox(request):
    guests = {
        str(100 + n): {"name": name, "vmid": 100 + n, "status": state, "tags": f"{stage};{zone}"}
        for n, (name, _, stage, state, zone) in numbered()
    }
    answers = {
        "access/ticket": {"ticket": "dummy-ticket"},
        "nodes": [{"node": "pve-1", "type": "node", "status": "online"}],
        "nodes/pve-1/network": [{"iface": "vmbr0", "active": 1, "address": "192.0.2.9", "gateway": "192.0.2.254"}],
        "nodes/pve-1/qemu": list(guests.values())[:3],
        "nodes/pve-1/lxc": list(guests.values())[3:],
        "pools": [{"poolid": "Shop"}],
        "pools/Shop": {"members": [{"name": "web1"}, {"name": "db1"}]},
    }
    path = request.path.removeprefix("/api2/json/")
    if match := re.fullmatch(r"nodes/pve-1/\w+/(\d+)/(.+)", path):
        guest = guests[match[1]]
        answers[path] = {
            "status/current": {"status": guest["status"], "qmpstatus": "paused"},
            "config": {"cores": 2, "net0": "ip=192.0.2.7/24,tag=5", "tags": guest["tags"], "description": NOTE},
            "snapshot": [{"name": "current"}, {"name": "before"}],
            "interfaces": [{"name": "eth0", "hwaddr": "00:00:5e:00:53:01", "inet": "192.0.2.4/24"}],
        }.get(match[2])
    return {"data": answers[path]} if path in answers else None


def hetzner(request):
    def server(n, name, role, stage, state, zone):
        ipv4 = {"id": n, "ip": f"192.0.2.{n}", "blocked": False, "dns_ptr": f"{name}.ptr.test"}
        ipv6 = {"id": n, "ip": f"2001:db8:{n}::/64", "blocked": False, "dns_ptr": []}
        return {
            "id": n,
            "name": name,
            "status": "running" if state == "running" else "off",
            "labels": {"role": role, "stage": stage, "note": NOTE},
            "location": {"id": 1, "name": f"fsn-{zone}"},
            "server_type": {"id": 1, "name": f"cx{n % 2}", "architecture": "x86"},
            "image": {"id": 1, "name": "debian-12", "os_flavor": "debian" if n < 4 else "alma"},
            "public_net": {"ipv4": ipv4, "ipv6": ipv6, "floating_ips": []},
            "private_net": [{"network": 7, "ip": f"10.0.0.{n}", "alias_ips": [], "mac_address": ""}][: n != 2],
        }

    network, states = {"id": 7, "name": "inner"}, request.args.getlist("status")
    servers = [server(n, *row) for n, row in numbered()]
    return {
        "/v1/locations": {"locations": []},
        "/v1/networks": {"networks": [network][: request.args.get("name") == "inner"]},
        "/v1/networks/7": {"network": network},
        "/v1/servers": {"servers": [each for each in servers if not states or each["status"] in states]},
    }.get(request.path)


def openstack(request):
    def server(n, name, role, stage, state, zone):
        addresses = [
            {"addr": f"2001:db8::{n}", "version": 6, "OS-EXT-IPS:type": "fixed"},
            {"addr": f"10.0.0.{n}", "version": 4, "OS-EXT-IPS:type": "fixed"},
            {"addr": f"192.0.2.{n}", "version": 4, "OS-EXT-IPS:type": "floating"},
        ]
        return {
            "id": f"id-{n}",
            "name": name,
            "status": state.upper(),
            "OS-EXT-AZ:availability_zone": f"az-{zone}",
            "metadata": {"role": role, "stage": stage, "groups": "x, y"},
            "description": NOTE,
            "addresses": {"net": addresses} if n < 4 else {},
            "flavor": {"id": "1"},
            "image": {"id": "2"},
        }

    base = "https://openstack.test"
    services = {"identity": "v3", "compute": "v2.1", "block-storage": "v3"}
    catalog = [
        {"type": kind, "endpoints": [{"interface": "public", "region": "north", "url": f"{base}/{kind}/{version}"}]}
        for kind, version in services.items()
    ]
    kind, _, rest = request.path.strip("/").partition("/")
    if rest in ("", services.get(kind)):
        link = {"rel": "self", "href": f"{base}/{kind}/{services[kind]}"}
        return {"version": {"id": services[kind], "status": "CURRENT", "links": [link]}}
    return {
        "v3/auth/tokens": {"token": {"expires_at": "2999-01-01T00:00:00Z", "catalog": catalog, "methods": []}},
        "v2.1/servers/detail": {"servers": [server(n, *row) for n, row in numbered()]},
        "v3/volumes/detail": {"volumes": [{"id": "v1", "size": 8, "attachments": [{"server_id": "id-1"}]}]},
    }.get(rest)


def google(request):
    project = f"https://www.googleapis.com/compute/v1/projects/{(request.path.split('/') + [''] * 4)[4]}"

    def instance(n, name, role, stage, state, zone):
        interface = {"network": f"{project}/global/networks/default", "networkIP": f"10.0.0.{n}"}
        return {
            "name": name,
            "status": state.upper(),
            "labels": {"role": role, "stage": stage},
            "zone": f"{project}/zones/north-{zone}",
            "selfLink": f"{project}/instances/{name}",
            "metadata": {"items": [{"key": "note", "value": NOTE}]},
            "networkInterfaces": [{**interface, "accessConfigs": [{"natIP": f"192.0.2.{n}"}]}],
            "disks": [{"boot": True, "source": "disk"}],
        }

    def in_zone(zone):
        return {"instances": [instance(n, *row) for n, row in numbered() if row[4] == zone]}

    return {
        "token": {"access_token": "dummy-token", "expires_in": 3600},
        "instances": {"items": {f"zones/north-{zone}": in_zone(zone) for zone in "ab"}},
        "disks": {"items": {"zones/north-a": {"disks": [{"selfLink": "disk", "sourceImage": "images/debian-12"}]}}},
        "projects": {"projects": [{"projectId": "in-folder"}]},
        "folders": {},
    }.get(request.path.rpartition("/")[2])


def azure_login(request):
    base = f"https://{request.host}/{request.path.split('/')[1]}"
    if request.path.endswith("openid-configuration"):
        return {"token_endpoint": f"{base}/token", "authorization_endpoint": f"{base}/authorize", "issuer": base}
    if "userrealm" in request.path.lower():
        return {"account_type": "Managed"}
    if "discovery/instance" in request.path:
        return {"metadata": [], "tenant_discovery_endpoint": f"{base}/.well-known/openid-configuration"}
    claims = {"aud": "client", "iss": base, "sub": "reader", "preferred_username": "reader", "exp": 2**32, "iat": 0}
    identity = f"e30.{base64.urlsafe_b64encode(json.dumps(claims).encode()).decode()}."
    return {"access_token": "dummy-token", "expires_in": 3600, "token_type": "Bearer", "id_token": identity}


def azure(request):
    if request.path != "/batch":
        return _azure_resource(request.path)
    answers = [
        {"name": each["name"], "httpStatusCode": 200, "content": _azure_resource(urlsplit(each["url"]).path)}
        for each in json.loads(request.get_data())["requests"]
    ]
    return {"responses": answers}


def _azure_resource(path):
    base = "/subscriptions/one/resourceGroups/Shop/providers/"

    def machine(n, name, role, stage, _state, zone):
        properties = {
            "vmId": f"vm-{n}",
            "provisioningState": "Succeeded",
            "osProfile": {"linuxConfiguration": {}},
            "networkProfile": {"networkInterfaces": [{"id": f"{base}Microsoft.Network/networkInterfaces/{n}"}]},
        }
        return {
            "id": f"{base}Microsoft.Compute/virtualMachines/{name}",
            "name": name,
            "location": f"north-{zone}",
            "type": "Microsoft.Compute/virtualMachines",
            "tags": {"role": role, "stage": stage, "note": NOTE},
            "properties": properties,
        }

    *_, kind, last = path.split("/")
    if last == "instanceView":
        return {"statuses": [{"code": f"PowerState/{next(row[3] for row in MACHINES if row[0] == kind)}"}]}
    if kind == "networkInterfaces":
        addresses = [{"properties": {"privateIPAddress": f"10.0.0.{last}"}}]
        return {"id": path, "name": f"nic{last}", "properties": {"ipConfigurations": addresses}}
    if last == "machines":
        properties = {"vmId": "arc", "status": "Connected", "provisioningState": "Succeeded"}
        return {
            "value": [{"id": f"{base}Arc/machines/arc1", "name": "arc1", "location": "x", "properties": properties}]
        }
    return {"value": [machine(n, *row) for n, row in numbered() if last == "virtualMachines"]}


@cache
def moto():
    """Return moto's application, with the machines as instances and as databases."""
    from moto.server import DomainDispatcherApplication, create_backend_app  # noqa: PLC0415  # takes seconds

    return DomainDispatcherApplication(create_backend_app)


def fill_moto():
    import boto3  # noqa: PLC0415

    keys = {"aws_access_key_id": "dummy", "aws_secret_access_key": "dummy", "region_name": "eu-north-1"}
    ec2, rds, route53 = (boto3.client(name, **keys) for name in ("ec2", "rds", "route53"))
    zone_id = route53.create_hosted_zone(Name="shop.test", CallerReference="1")["HostedZone"]["Id"]
    database = {"Engine": "postgres", "MasterUsername": "dummy", "MasterUserPassword": "dummy-password"}
    rds.create_db_cluster(DBClusterIdentifier="cluster", **{**database, "Engine": "aurora-postgresql"})
    for name, role, stage, state, _ in MACHINES:
        tags = [{"Key": k, "Value": v} for k, v in {"Name": name, "role": role, "stage": stage, "note": NOTE}.items()]
        tagged = [{"ResourceType": "instance", "Tags": tags}]
        (instance,) = ec2.run_instances(ImageId="ami-1", MinCount=1, MaxCount=1, TagSpecifications=tagged)["Instances"]
        record = {
            "Name": f"{name}.shop.test",
            "Type": "A",
            "ResourceRecords": [{"Value": instance["PrivateIpAddress"]}],
        }
        changes = [{"Action": "CREATE", "ResourceRecordSet": {**record, "TTL": 60}}]
        route53.change_resource_record_sets(HostedZoneId=zone_id, ChangeBatch={"Changes": changes})
        rds.create_db_instance(DBInstanceIdentifier=name, DBInstanceClass="db.t3.micro", Tags=tags, **database)
        if state == "stopped":
            ec2.stop_instances(InstanceIds=[instance["InstanceId"]])
            rds.stop_db_instance(DBInstanceIdentifier=name)


def systems_manager(request):
    """Answer `GetInventory`, which moto lacks."""
    names = json.loads(request.get_data())["Filters"][0]["Values"]
    return {"Entities": [{"Id": names[0], "Data": {"AWS:InstanceInformation": {"Content": [{"Agent": "3"}]}}}]}


BY_HOST = {
    **{f"{service.__name__}.test": service for service in (netbox, proxmox, hetzner, openstack)},
    **dict.fromkeys(("www.googleapis.com", "cloudresourcemanager.googleapis.com", "oauth2.googleapis.com"), google),
    **dict.fromkeys(("login.microsoftonline.com", "login.microsoftonline.us"), azure_login),
    **dict.fromkeys(("management.azure.com", "management.usgovcloudapi.net"), azure),
}
AWS_HOSTS = ("aws.test", "other.aws.test")
_HEADERS = ("Authorization", "Cookie", "X-Auth-Token", "X-Team", "X-Amz-Security-Token")
_CHANCE = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|eyJ[\w.-]+|ASIA\w+|FQoG[\w+/=]+|/\d{8}/|, SignedHeaders=.*"


def summary(request):
    """Return what a request asks for, and as whom, without what differs by chance or time."""
    body = request.get_data(as_text=True)
    words = [request.method, request.host + request.path, *sorted(map("=".join, request.args.items(multi=True)))]
    words += [body] if body.startswith("{") else sorted(map("=".join, parse_qsl(body)))
    words += [f"{name}: {request.headers[name]}" for name in _HEADERS if name in request.headers]
    words += ["with a certificate"] if "SSL_CLIENT_CERT" in request.environ else []
    return " ".join(re.sub(_CHANCE, "*", word) for word in words)
