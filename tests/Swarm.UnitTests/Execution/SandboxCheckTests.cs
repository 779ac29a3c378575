using Swarm.Agent.Control.Campaigns;
using Swarm.Core.Authorisation;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>What a colleague's sandbox would refuse is refused at submission.</summary>
public sealed class SandboxCheckTests
{
    private static readonly CampaignOwner s_colleague = new("user", [CampaignOwner.Sandboxed]);

    [Theory]
    [InlineData("slurm", "flags", "--export=ALL", "the option flags")]
    [InlineData("slurm", "launcher", "valgrind", "its launcher")]
    [InlineData("shell", EnvironmentOptions.CondaPackages, "bwa", "conda")]
    [InlineData("dask", "scheduler", "tcp://a:1", "its scheduler")]
    public void Only_a_colleague_is_refused(string plugin, string option, string value, string reason)
    {
        CampaignGraph graph = GraphOf(plugin, option, value);

        CampaignInvalidException refused =
            Assert.Throws<CampaignInvalidException>(() => SandboxCheck.Run(graph, s_colleague));

        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        Assert.Empty(SandboxCheck.Run(graph, CampaignOwner.Local));
    }

    [Theory]
    [InlineData("flags", "--signal=B:USR1@30", 0)]
    [InlineData("nodes", "2", 1)]
    public void A_signal_is_accepted_and_idle_nodes_get_a_warning(string option, string value, int warnings) =>
        Assert.Equal(warnings, SandboxCheck.Run(GraphOf("slurm", option, value), s_colleague).Count);

    private static CampaignGraph GraphOf(string plugin, string option, string value)
    {
        ActivitySpec spec = new()
        {
            Name = "it",
            Plugin = plugin,
            Arguments = ["x"],
            Options = new Dictionary<string, string> { [option] = value },
        };
        return CampaignGraph.Create(CampaignId.New(), "c", [spec], []);
    }
}
