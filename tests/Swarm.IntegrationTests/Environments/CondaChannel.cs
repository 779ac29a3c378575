using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;

namespace Swarm.IntegrationTests.Environments;

/// <summary>A conda channel in a local folder.</summary>
internal sealed class CondaChannel(TempFolder folder)
{
    internal JsonObject Index { get; } = [];

    /// <summary>What the packages that are added from now on depend on.</summary>
    internal string[] Depends { get; set; } = [];

    internal string Url => $"file://{folder.Below("channel")}";

    // The tool counts its builds. The alias keeps any channel that it knows by name off the network.
    internal string WriteTool(string tool, string afterBuild = "", string? name = null) =>
        folder.Write($"bin/{name ?? tool}", $"""
            #!/bin/sh
            echo >> {folder.Below("builds")}
            export HOME={folder.Path} CONDA_CHANNEL_ALIAS={Url}/none MAMBA_CHANNEL_ALIAS={Url}/none
            export CONDA_DEFAULT_CHANNELS={Url}
            {RequiresToolAttribute.Find(tool)} "$@" || exit
            {afterBuild}
            exit 0
            """, executable: true);

    internal void AddPackage(string version)
    {
        const string Activation = "etc/conda/activate.d/beam.sh";
        folder.Write($"{version}/bin/beam", $"#!/bin/sh\necho {version} $BEAM\n", executable: true);
        folder.Write($"{version}/{Activation}", "export BEAM=7\n");
        Pack("beam", version, version, "bin/beam", Activation);
    }

    internal void Pack(string name, string version, string source, params string[] files)
    {
        JsonObject record = new()
        {
            ["name"] = name,
            ["version"] = version,
            ["build"] = "0",
            ["build_number"] = 0,
            ["subdir"] = "noarch",
            ["noarch"] = "generic",
            ["depends"] = new JsonArray([.. Depends]),
        };
        folder.Write($"{source}/info/index.json", record.ToJsonString());
        folder.Write($"{source}/info/files", string.Join('\n', files) + "\n");
        string package = folder.Write($"channel/noarch/{name}-{version}-0.tar.bz2", "");
        ToolDaemon.Run("tar", ["-C", folder.Below(source), "-cjf", package, "info/index.json", "info/files", .. files]);
        record["sha256"] = Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(package)));
        record["size"] = new FileInfo(package).Length;
        Index[Path.GetFileName(package)] = record;
        folder.Write("channel/noarch/repodata.json", $$"""{"info": {"subdir": "noarch"}, "packages": {{Index}} }""");
    }
}
