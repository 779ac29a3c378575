using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Wire;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>Every agent grows a campaign in its event loop, so any other exception would end them all.</summary>
public sealed class ExpanderProperties
{
    private const int MaxGenerators = 8;

    private const string SubCampaignText = """
        {"activities": [
          {"name": "sort", "arguments": ["sort", "activity://make/o"],
           "inputs": ["activity://make/o"], "outputs": ["s"]},
          {"name": "make", "bash": "date > o", "retries": 2, "placement": "hpc", "outputs": ["o"], "after": [],
           "inputs": [{"reference": "hpc://ref/x", "name": "in", "executable": true}], "environment": {"A": "b"}},
          {"name": "tell", "arguments": ["true"], "hook": {"on": "FAILURE", "target": "make"}},
          {"name": "more", "expand": "activity://sort/s"}],
         "results": ["activity://sort/s"]}
        """;

    [Fact]
    public async Task Any_result_grows_any_valid_campaign_or_is_refused()
    {
        byte[] campaign = await CampaignAsync();
        Gen<string> item = Mutations.OfText("d/a.txt", "s1 reads/s1.fa", "b.x y");
        Gen<string> files = Gen.OneOf(Gen.Constant(SubCampaignText), Mutations.OfText(SubCampaignText));
        Gen<byte[]> campaigns = Gen.OneOf(Gen.Constant(campaign), Mutations.OfBytes(campaign));
        var inputs =
            from bytes in campaigns
            from count in Gen.Choose(0, 3)
            from items in item.ArrayOf(count)
            from file in files
            from first in Gen.Choose(0, 100)
            select (first, items, file, bytes);

        await Fuzz.CheckAsync("Expander", 50, inputs, input =>
        {
            CampaignGraph? graph = null;
            return Fuzz.Accepts<SwarmException>(() => graph = CampaignCodec.Decode(input.bytes))
                && GrowAll(graph!, input.first, input.items, input.file);
        });
    }

    [Fact]
    public Task A_sub_campaign_file_survives_a_round_trip_or_is_refused() =>
        Fuzz.CheckAsync("SubCampaignFile", 500, Mutations.OfText(SubCampaignText), text =>
        {
            SubCampaign? read = null;
            if (!Fuzz.Accepts<SwarmException>(() => read = GeneratorInput.Parse(text)))
            {
                return false;
            }

            // With a fourth slash, a reference names no activity, and its text is not that of the same reference.
            if (text.Contains(":////", StringComparison.Ordinal))
            {
                return false;
            }

            SubCampaign again = GeneratorInput.Parse(SubCampaignFile.Write(read!));
            Assert.Equal(
                SubCampaignFile.Write(read! with { Results = [] }), SubCampaignFile.Write(again with { Results = [] }));
            return true;
        });

    private static bool GrowAll(CampaignGraph graph, int first, string[] items, string file)
    {
        HashSet<int> tried = [];
        int size = graph.Activities.Count;
        for (int step = 0; step < MaxGenerators; step++)
        {
            int[] open = [.. Enumerable.Range(0, graph.Activities.Count)
                .Where(index => graph.Activities[index].Expansion is { IsDone: false } && !tried.Contains(index))];
            if (open.Length == 0)
            {
                break;
            }

            int generator = open[(first * (step + 1)) % open.Length];
            tried.Add(generator);
            CampaignGraph before = graph;
            Expansion block = before.Activities[generator].Expansion!;
            Fuzz.Accepts<SwarmException>(() => graph = Expander.Grow(before, generator, ResultOf(block, items, file)));
            Model.GraphGrowthTests.AssertEqualsRebuilt(graph);
            Assert.Equal(
                before.Activities.Select(one => one.Name),
                graph.Activities.Take(before.Activities.Count).Select(one => one.Name));
        }

        // A snapshot stores the grown campaign in this form.
        byte[] encoded = CampaignCodec.Encode(graph).ToArray();
        Assert.Equal(Digest.Of(encoded), Digest.Of(CampaignCodec.Encode(CampaignCodec.Decode(encoded)).ToArray()));
        return graph.Activities.Count > size;
    }

    private static ExpansionResult ResultOf(Expansion expansion, string[] items, string file) =>
        GeneratorInput.AsLogged(expansion.Kind switch
        {
            ExpansionKind.SubCampaign => new ExpansionResult([], GeneratorInput.Parse(file)),
            ExpansionKind.Condition or ExpansionKind.Loop => new ExpansionResult([.. items.Take(1)]),
            _ => new ExpansionResult(items),
        }) ?? throw new SwarmException(ErrorCode.CampaignInvalid, "the result is too large");

    private static async Task<byte[]> CampaignAsync()
    {
        Campaign campaign = new("test", "test");
        Activity start = campaign.Noop("list").Writes("f");
        Output list = start.Output;
        campaign.ForEachLine("lines", list, (body, line) => body.Step("job").Bash($"echo {line}")
            .Reads(new Input($"hpc://data/{line[0]}", "x")).Reads($"https://data.test/f?q={line}").Writes("o"));
        campaign.StoredIf("if", list, body => body.Noop("then").Writes("o"), body => body.Noop("else"));
        campaign.StoredRepeat("loop", start, 3, (body, round) =>
        {
            Activity inner = body.ForEachFile("files", round.Previous, (nested, file) =>
                nested.Step("cp").Run("cp", file, file.Name).Writes($"{file.Stem}.out"));
            return body.Step("step").Run("true", round.Number).After(inner).Writes("stop").Output["stop"];
        });
        campaign.Expand("sub", list, new ExpansionBounds { Placements = ["hpc"], Data = ["hpc://ref"] });
        return CampaignCodec.Encode((await campaign.FreezeAsync(CancellationToken.None)).Graph).ToArray();
    }
}
