using System.Text.Json;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The FABRIC recipe of docs/reference/experiments.md, on namespaces of a slice's shape.</summary>
[Trait("Tier", "Full")]
[Trait("User", "Root")]
public sealed class FabricTests
{
    // Runs the script with a stand-in for FABlib that describes the namespaces.
    private const string Fablib = """
        import os, runpy, sys
        from unittest.mock import Mock
        sys.argv.pop(0)
        module = sys.modules["fabrictestbed_extensions.fablib.fablib"] = Mock()
        module.FablibManager().get_bastion_ssh_config_file = lambda: os.path.abspath("ssh_config")
        module.FablibManager().get_slice().get_nodes.return_value = [Mock(**{
            "get_site.return_value": site,
            "get_username.return_value": "root",
            "get_private_key_file.return_value": os.path.abspath("slice_key"),
            "get_management_ip.return_value": f"2001:db8:a::{n}",
            "get_interfaces.return_value": [Mock(**{"get_ip_addr.return_value": f"2001:db8:d:{n}::2"})],
        }) for n, site in enumerate(sys.argv[2:], 1)]
        runpy.run_path(sys.argv[0])
        """;

    // A copy of the command that loads the C library of Rocky 8, as do the copies that it deploys. It lacks what
    // this experiment does not use, because all three machines unpack it. ExperimentTests deploys the whole command.
    private const string Relink = """
        old=$(dirname "$1")
        cp -R "$2" "$3"
        (cd "$3"; rm -rf refs sdk manual Microsoft.CodeAnalysis* OpenAI.dll ./*.pdb ./*.xml)
        for program in "$3/swarm" "$3/swarm-managed"; do
          [ ! -e "$program" ] || patchelf --set-interpreter "$old/ld-2.28.so" \
            --force-rpath --set-rpath "$old:$(cd -P "$old/../../../lib" && pwd)" "$program"
        done
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(8);
    private static readonly string s_experiments = Path.Combine(SwarmBinary.Repository, "experiments");

    [RequiresTool(
        "nats-server", "ip", "ip6tables", "ssh", "sshd", "patchelf", "python3", RequiresToolAttribute.OldGlibc,
        AsRoot = true)]
    public async Task An_experiment_runs_through_the_bastion_on_the_data_plane_and_not_on_management_addresses()
    {
        await using NamespaceHosts hosts = await NamespaceHosts.CreateAsync(FabricSlice.Names, seed: 1);
        await using TestHome home = new();
        await using FabricSlice slice = new(home, hosts);
        await slice.StartAsync();
        await PrepareAsync(home);
        ChildProgram Start(params string[] flags) => ChildProgram.Start(
            [.. hosts.Prefix("user"), home.File("old/swarm"), "lab", "run", $"{s_experiments}/fabric.yaml", .. flags],
            home.Variables,
            home.Folder);

        await File.WriteAllLinesAsync(
            home.File("wrong.yaml"),
            File.ReadLines(home.File("slice.yaml")).Where(line => !line.Contains("2001:db8:d:2::2"))
                .Append($"program: {home.File("old/swarm")}"));
        await using ChildProgram check = Start("--inventory", "wrong.yaml", "--check");
        (await check.WaitAsync(s_limit))
            .AssertRefused(2, "cannot reach root@2001:db8:a::2", "it also has 2001:db8:d:2::2");

        await using ChildProgram lab =
            Start("--inventory", "slice.yaml", "--set", "seeds=1", "--set", "workload.jobs=36", "-o", "json");
        IReadOnlyList<int> founder = [];
        await Until.HoldsAsync(
            () => lab.HasExited || (Processes.Naming($"fabric.root={home.File("tacc")}").Count > 0
                && (founder = Processes.Naming($"fabric.root={home.File("star")}")).Count > 0),
            s_limit,
            "the agents run");
        string libraries = founder.Count > 0 ? File.ReadAllText($"/proc/{founder[0]}/maps") : "";

        JsonElement result = (await lab.WaitAsync(s_limit)).AssertSuccess().Json.GetProperty("cases")[0];
        Assert.Equal(100, result.GetProperty("completed_percent").GetDouble());
        Assert.Contains("libc-2.28", libraries);
        Assert.Contains("FABRIC slice", File.ReadAllText(home.File("results/fabric-ssh/report.html")));
        Assert.All(FabricSlice.Sites, site => Assert.Empty(Directory.GetFileSystemEntries(home.File(site), "swarm*")));
    }

    private static async Task PrepareAsync(TestHome home)
    {
        string glibc = RequiresToolAttribute.Find(RequiresToolAttribute.OldGlibc)!;
        await SystemTool.RunAsync("sh", "-ec", Relink, "sh", glibc, SwarmBinary.Folder, home.File("old"));

        // A build without its own runtime is started through dotnet, which has this machine's C library.
        home.Script("bin/dotnet", "program=${1%.dll}; shift; exec \"$program\" \"$@\"");
        await using ChildProgram script = ChildProgram.Start(
            ["python3", "-c", Fablib, $"{s_experiments}/fabric_slice.py", "slice", "STAR", "TACC", "UCSD"],
            [],
            home.Folder);
        (await script.WaitAsync(s_limit)).AssertSuccess();
    }
}
