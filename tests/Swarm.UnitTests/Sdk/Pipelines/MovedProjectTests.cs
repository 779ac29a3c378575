using Swarm.Core.Primitives;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;
using Swarm.Simulation.Losses;
using Xunit;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>A resume in a moved project finds its earlier run, and compares the user's files by content.</summary>
public sealed class MovedProjectTests
{
    [Theory]
    [InlineData(false, ProtocolVersion.MovedFiles, "")]
    [InlineData(true, ProtocolVersion.MovedFiles, "the file '/two/data' changed")]
    [InlineData(
        false, ProtocolVersion.Workers, "the command, the list of inputs, the file '/two/data' and 1 more changed")]
    public void All_agents_ignore_the_path_from_protocol_19(bool isChanged, int protocol, string reason) =>
        Assert.Equal([reason, reason, reason], MoveCommand.ReasonsAfterMove(isChanged, protocol));

    [Theory]
    [InlineData("gone", "reads", true)]
    [InlineData("gone", "images", false)]
    [InlineData("other", "reads", false)]
    public void A_run_has_moved_if_its_folder_is_gone_and_its_inputs_are_here(string from, string input, bool expected)
    {
        using PipelineFolder folder = new();
        folder.Write("here/reads");
        DispatchRecord run = new()
        {
            StartedIn = folder.PathOf(from),
            Inputs = [folder.PathOf($"{from}/{input}"), folder.Write("other/reads")],
        };

        Assert.Equal(expected, CampaignResume.HasMovedTo(folder.PathOf("here"), run));
    }
}
