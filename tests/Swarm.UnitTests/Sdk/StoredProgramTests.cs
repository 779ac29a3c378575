using System.Reflection;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.UnitTests.Sdk.Pipelines;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>The methods that only the compiled programs of stored triggers and detached campaigns call.</summary>
[Obsolete("Calls what stored programs call")]
public sealed class StoredProgramTests : IDisposable
{
    private readonly PipelineFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void No_source_can_call_them() => Assert.Equal(
        ["Bash", "Function", "If", "Map", "Plugin", "Python", "Repeat", "Run", "Shell", "Workflow"],
        typeof(Campaign).GetMethods().Where(method => method.GetCustomAttribute<ObsoleteAttribute>()?.IsError == true)
            .Select(method => method.Name).Order(StringComparer.Ordinal));

    [Fact]
    public async Task An_interpolated_output_is_an_input_and_a_dependency()
    {
        Campaign campaign = new("c", file: _folder.PathOf("campaign.cs"));
        Activity images = campaign.Run("take pictures", "true").Writes("images");
        campaign.Shell("train", $"./train --data={images.Output} {images.Output["a.png"]}", script: "B://train");

        CampaignGraph graph = (await campaign.FreezeAsync(CancellationToken.None)).Graph;

        Assert.Equal(
            ["./train", "--data=activity://take%20pictures", "activity://take%20pictures/a.png"],
            graph.Activities[1].Arguments);
        Assert.Contains(new ActivityInput(new DataRef.Output("take pictures", ""), ""), graph.Activities[1].Inputs);
        Assert.Equal([0], graph.Parents(1).ToArray());
    }

    [Fact]
    public async Task A_shell_gets_its_command_line_unsplit()
    {
        Campaign campaign = new("c", file: _folder.PathOf("campaign.cs"));
        campaign.Shell("pipe", "a | b > c", shell: "/bin/bash");

        ActivitySpec pipe = (await campaign.FreezeAsync(CancellationToken.None)).Graph.Activities[0];

        Assert.Equal(["a | b > c"], pipe.Arguments);
        Assert.Equal("/bin/bash", pipe.Options["shell"]);
    }

    [Fact]
    public async Task A_collection_reaches_a_published_function_as_JSON()
    {
        Campaign campaign = new("c", file: _folder.PathOf("campaign.cs"));
        campaign.Function("score", "B://scores", "Beam.Scores.Of", new List<double> { 0.5, double.NaN }, "text");

        ActivitySpec spec = (await campaign.FreezeAsync(CancellationToken.None)).Graph.Activities[0];

        Assert.Equal(["[0.5,\"NaN\"]", "text"], spec.Arguments.Skip(2));
    }

    [Fact]
    public async Task Scripts_and_programs_are_invoked_by_their_staged_path()
    {
        _folder.Write("scripts/s.py");
        _folder.Write("bin/scores/scores.dll");
        Campaign campaign = new("c", file: _folder.PathOf("campaign.cs"));
        campaign.Python("select", "./scripts/s.py");
        campaign.Workflow("search", "dask", "scripts//s.py");
        campaign.Function("beside", "./bin/scores/", "Beam.Scores.Of");
        campaign.Function("there", "B://bin/scores", "Beam.Scores.Of");
        campaign.Function("named", Input.FromString("B://bin/build-7").As("bin/scores"), "Beam.Scores.Of");

        IReadOnlyList<ActivitySpec> specs = (await campaign.FreezeAsync(CancellationToken.None)).Graph.Activities;

        // The agent replaces an input's reference text with its path.
        Assert.Equal(
            ["scripts/s.py", "scripts/s.py", "bin/scores/scores.dll", "scores/scores.dll", "bin/scores/scores.dll"],
            specs.Select(spec => spec.Arguments[0]));
        Assert.Equal(
            ["scripts/s.py", "scripts/s.py"], specs.Take(2).Select(spec => $"{Assert.Single(spec.Inputs).Ref}"));
        Assert.Equal(
            ["bin/scores", "scores", "bin/scores"], specs.Skip(2).Select(spec => Assert.Single(spec.Inputs).Name));
    }
}
