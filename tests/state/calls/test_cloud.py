"""Cloud resources by recorded id: the published amazon.aws modules against moto's server."""

from __future__ import annotations

import re

import pytest
from aws_account import account, imitation

IMAGE = "ami-12345678"


@pytest.fixture(scope="module")
def collections(tmp_path_factory):
    return tmp_path_factory.mktemp("collections")


@pytest.fixture(scope="module")
def url(collections):
    with imitation(collections) as started:
        yield started


@pytest.fixture
def aws(pyplay, monkeypatch, collections, url):
    pyplay.environ["ANSIBLE_COLLECTIONS_PATH"] = str(collections)
    with account(pyplay, monkeypatch, url) as started:
        yield started


def task(title, module, register=None, **args):
    return {"name": title, f"amazon.aws.{module}": args} | ({"register": register} if register else {})


def machine(name, title="Machine", **args):
    return task(title, "ec2_instance", name=name, image_id=IMAGE, instance_type="t3.micro", **args)


def bucket(name):
    return task("Bucket", "s3_bucket", name=name, tags={"team": "a"}, versioning=True)


def network(vpc="main", group="web", instance="web-server"):
    in_vpc = {"vpc_id": "{{ net.vpc.id }}"}
    return [
        task("VPC", "ec2_vpc_net", "net", name=vpc, cidr_block="10.0.0.0/16"),
        task("Subnet", "ec2_vpc_subnet", "sub", cidr="10.0.1.0/24", tags={"Name": "public"}, **in_vpc),
        task("Group", "ec2_security_group", "sg", name=group, description="web", **in_vpc),
        machine(instance, vpc_subnet_id="{{ sub.subnet.id }}", security_group="{{ sg.group_id }}", tags={"env": "a"}),
    ]


@pytest.mark.long
@pytest.mark.full
def test_an_instance_keeps_its_id_when_its_name_is_changed_or_removed(aws):
    aws.write(machine("web-server"))
    assert "aws_instance web-server (new)" in aws.run("apply")
    [instance] = aws.instances()
    aws.ec2.delete_tags(Resources=[instance], Tags=[{"Key": "Name"}])
    assert instance in aws.run("drift", code=2)
    aws.write(machine("web-01"))
    assert f"~ aws_instance {instance}" in aws.run("apply")
    assert aws.instances() == {instance: {"Name": "web-01"}}
    assert "ec2_instance does not support reverting changes" in aws.pyplay("undo", "last", "--check").out
    aws.run("destroy")
    assert not aws.instances()


@pytest.mark.long
@pytest.mark.full
def test_a_resource_is_gone_only_if_it_was_looked_for_where_it_was_made(aws):
    aws.write(machine("web"), names_region=False)
    aws.pyplay.environ["AWS_REGION"] = "us-east-1"
    aws.run("apply")
    [instance] = aws.instances()
    aws.pyplay.environ["AWS_REGION"] = "eu-west-1"
    assert "a different account or region" in aws.run("drift", code=1)
    assert "a different account or region" in aws.run("destroy", code=2)
    assert instance in aws.pyplay("ledger", "list").out
    aws.pyplay.environ["AWS_REGION"] = "us-east-1"
    aws.ec2.terminate_instances(InstanceIds=[instance])
    assert "Done: 1 no longer managed." in aws.run("destroy")


def rename(aws, vpc, instance):
    aws.write(*network(vpc="core", instance="web-01"))
    shown = aws.run("apply", "--prune")
    assert re.findall(r"^ +([-+~]) (aws_\w+) ", shown, re.MULTILINE) == [("~", "aws_vpc"), ("~", "aws_instance")]
    assert (aws.vpcs(), aws.instances()) == ({vpc: {"Name": "core"}}, {instance: {"Name": "web-01", "env": "a"}})


def repair(aws, vpc, instance):
    before = aws.vpcs(), aws.instances()
    aws.ec2.delete_tags(Resources=[vpc, instance], Tags=[{"Key": "Name"}, {"Key": "env"}])
    assert "2 drifted" in aws.run("drift", code=2)
    aws.run("apply")
    assert (aws.vpcs(), aws.instances()) == before


def replace_the_group(aws, vpc, instance):
    before = aws.vpcs(), aws.instances()
    aws.write(*network(group="www"))
    shown = aws.run("apply", "--prune", code=2)  # the plan cannot tell that the instance leaves the old group
    assert "+ aws_security_group www (new)" in shown
    assert f"change the task of aws_instance {instance}" in shown
    assert "To remove:" not in shown
    aws.run("apply", "--prune")
    groups = aws.ec2.describe_security_groups(Filters=[{"Name": "vpc-id", "Values": [vpc]}])["SecurityGroups"]
    assert sorted(each["GroupName"] for each in groups) == ["default", "www"]
    assert (aws.vpcs(), aws.instances()) == before


def leave(aws, _vpc, _instance):
    assert "Nothing to do" in aws.run("plan", "--exit-code")


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("change", [leave, rename, repair, replace_the_group])
def test_a_network_is_changed_in_place_and_destroyed_in_reverse_order(aws, change):
    aws.write(*network())
    aws.run("apply")
    [vpc], [instance] = aws.vpcs(), aws.instances()
    change(aws, vpc, instance)
    order = list(dict.fromkeys(re.findall(r"aws_\w+", aws.run("destroy"))))
    assert order == ["aws_instance", "aws_security_group", "aws_subnet", "aws_vpc"]
    assert (aws.vpcs(), aws.instances()) == ({}, {})


@pytest.mark.long
@pytest.mark.full
def test_only_what_pyplay_created_and_no_task_manages_is_removed(aws):
    def launch(name):
        tags = [{"ResourceType": "instance", "Tags": [{"Key": "Name", "Value": name}]}]
        subnet = min(aws.ec2.describe_subnets()["Subnets"], key=lambda each: each["AvailabilityZone"])["SubnetId"]
        options = {"ImageId": IMAGE, "InstanceType": "t3.micro", "SubnetId": subnet, "TagSpecifications": tags}
        return aws.ec2.run_instances(MinCount=1, MaxCount=1, **options)["Instances"][0]["InstanceId"]

    theirs = launch("old")
    aws.write(machine("old", "Theirs", tags={"env": "a"}), machine("web"))
    aws.run("apply")
    [ours] = aws.instances().keys() - {theirs}
    aws.write(machine("web", "Renamed task"))
    assert f"To stop tracking: pyplay ledger forget --stack site.yml amazon.aws:aws_instance:{theirs}" in aws.run(
        "apply", "--prune", code=2
    )
    assert aws.instances().keys() == {theirs, ours}

    aws.ec2.terminate_instances(InstanceIds=[ours])
    namesake = launch("web")
    assert "is missing" in aws.run("drift", code=2)
    aws.run("destroy")
    assert aws.instances().keys() == {theirs, namesake}


@pytest.mark.long
@pytest.mark.full
def test_an_instance_is_no_orphan_while_its_renamed_task_is_undecided(aws):
    aws.write(machine("web"))
    aws.run("apply")
    [instance] = aws.instances()
    command = {"command": "echo a", "register": "said"}
    aws.write(command, machine("web", "Renamed task", tags={"env": "{{ said.stdout }}"}))
    plan, _, unplanned = aws.run("apply", "--prune").partition("but not shown as a change in the plan")
    assert instance not in plan
    assert f"~ aws_instance {instance}" in unplanned
    assert aws.instances() == {instance: {"Name": "web", "env": "a"}}


@pytest.mark.long
@pytest.mark.full
def test_counted_instances_are_renamed_and_scaled(aws):
    aws.write(machine("a", exact_count=2))
    aws.run("apply")
    first = aws.instances().keys()
    aws.write(machine("b", exact_count=3))
    aws.run("apply")
    assert first < aws.instances().keys()
    assert list(aws.instances().values()) == [{"Name": "b"}] * 3
    aws.write(machine("b", exact_count=2))
    aws.run("apply")
    assert len(aws.instances()) == 2
    assert "Nothing to do" in aws.run("plan", "--exit-code")
    aws.run("destroy")
    assert not aws.instances()


@pytest.mark.long
@pytest.mark.full
def test_a_new_task_does_not_take_over_a_machine_by_its_position_or_former_name(aws):
    aws.write(machine("a"))
    aws.run("apply")
    [first] = aws.instances()
    aws.write(machine("b"), machine("a"))
    aws.run("apply", "--prune")
    assert aws.instances()[first] == {"Name": "a"}
    aws.write(machine("a", "First"))
    aws.run("apply", "--prune")
    aws.write(machine("old", "First"), machine("a", "Second"))
    aws.run("apply", "--prune")
    names = {name: tags["Name"] for name, tags in aws.instances().items()}
    assert (names.pop(first), list(names.values())) == ("old", ["a"])


@pytest.mark.long
@pytest.mark.full
def test_a_plain_run_searches_by_name(aws):
    aws.write(machine("a"))
    aws.run("apply")
    aws.write(machine("b"))
    aws.run("playbook")
    assert sorted(tags["Name"] for tags in aws.instances().values()) == ["a", "b"]


@pytest.mark.long
@pytest.mark.full
def test_a_saved_plan_is_refused_once_the_instance_has_changed(aws):
    aws.write(machine("a"))
    aws.run("apply")
    [instance] = aws.instances()
    aws.write(machine("b"))
    aws.run("plan", "--output", "saved.plan")
    aws.ec2.create_tags(Resources=[instance], Tags=[{"Key": "Name", "Value": "c"}])
    done = aws.pyplay("apply", "saved.plan")
    assert done.code != 0
    assert instance in done.out + done.err
    assert aws.instances() == {instance: {"Name": "c"}}


@pytest.mark.long
@pytest.mark.full
def test_a_renamed_bucket_is_a_new_one_and_data_is_removed_only_on_request(aws):
    aws.write(bucket("first"))
    aws.run("apply")
    assert "Nothing to do" in aws.run("plan", "--exit-code")
    aws.s3.delete_bucket_tagging(Bucket="first")
    assert "team=a" in aws.run("drift", code=2)
    aws.run("apply")
    assert aws.s3.get_bucket_tagging(Bucket="first")["TagSet"] == [{"Key": "team", "Value": "a"}]

    aws.write(bucket("second"))
    shown = aws.run("apply", "--prune")
    assert "+ aws_bucket second" in shown
    assert "it may contain data (use --with-data" in shown
    aws.s3.put_object(Bucket="second", Key="data", Body=b"1")
    assert [each["Name"] for each in aws.s3.list_buckets()["Buckets"]] == ["first", "second"]
    assert "- aws_bucket first" in aws.run("destroy", "--with-data")
    assert aws.s3.list_buckets()["Buckets"] == []


@pytest.mark.long
@pytest.mark.full
def test_a_bucket_is_no_orphan_when_its_endpoint_is_spelt_differently(aws):
    aws.write(bucket("first"))
    aws.run("apply")
    aws.url += "/"
    aws.write(bucket("first"))
    for _ in range(2):  # the second time, the ledger has it under both spellings
        assert "may be the same server" in aws.run("apply", "--prune", "--with-data")
    assert [each["Name"] for each in aws.s3.list_buckets()["Buckets"]] == ["first"]
