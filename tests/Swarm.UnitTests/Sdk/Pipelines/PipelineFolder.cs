using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>A temporary folder with a pipeline's files, and the campaigns that are started from it.</summary>
internal sealed class PipelineFolder : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    internal static async Task<CampaignGraph> GraphOf(Campaign campaign) => (await campaign.FreezeAsync(default)).Graph;

    internal static async Task<string> RefusalOf(Campaign campaign) =>
        (await Xunit.Assert.ThrowsAsync<CampaignInvalidException>(() => campaign.FreezeAsync(default))).Message;

    public void Dispose() => _folder.Delete(recursive: true);

    internal string PathOf(string name) => Path.Combine(_folder.FullName, name);

    internal string Write(string name, string text = "")
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }

    internal Campaign Start(LaunchRequest? launch = null) =>
        new("c", file: Write("pipeline/campaign.cs")) { Launch = launch ?? new() };
}
