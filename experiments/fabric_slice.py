"""Reserves a FABRIC slice with one machine at each site, and writes its inventory for `swarm lab run`."""

import argparse
import json
from pathlib import Path

from fabrictestbed_extensions.fablib.fablib import FablibManager

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("name", help="the new slice; its inventory is NAME.yaml")
parser.add_argument("sites", nargs="+", help="such as STAR; repeat a site for more machines")
arguments = parser.parse_args()

fablib = FablibManager()
request = fablib.new_slice(name=arguments.name)
for number, site in enumerate(arguments.sites, start=1):
    node = request.add_node(name=f"host{number}", site=site.upper(), cores=4, ram=8, image="default_rocky_8")
    node.add_fabnet(net_type="IPv6")
request.submit()

nodes = fablib.get_slice(name=arguments.name).get_nodes()
lines = [
    f"sshConfig: {json.dumps(fablib.get_bastion_ssh_config_file())}",
    f"identity: {json.dumps(nodes[0].get_private_key_file())}",
    "hosts:",
]
for node in nodes:
    # The management interface is not among a node's interfaces.
    lines += [
        f'  - ssh: "{node.get_username()}@{node.get_management_ip()}"',
        f'    address: "{node.get_interfaces()[0].get_ip_addr()}"',
        f"    site: {node.get_site()}",
    ]
Path(f"{arguments.name}.yaml").write_text("\n".join(lines) + "\n")
