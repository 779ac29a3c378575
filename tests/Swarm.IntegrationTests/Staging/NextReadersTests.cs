using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Runtime;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>An output is copied early only for a reader that will need the copy here, and at once.</summary>
public sealed class NextReadersTests
{
    private static readonly LocalAgentInfo s_agent =
        new(AgentId.Parse("alpha"), "127.0.0.1:1", new Capabilities(["shell"], [], [], new Resources(), 1000));

    private static ActivitySpec Reader => Sh("read", "true").Reads("activity://make");

    [Theory]
    [InlineData(true, "activity://make")]
    [InlineData(true, "activity://make/d")]
    [InlineData(true, "activity://make/f", "activity://before")]
    [InlineData(false, "activity://make/d/other")]
    [InlineData(false, "activity://make", "activity://beside")]
    [InlineData(false, "activity://before")]
    public void The_reader_names_the_file_and_waits_for_nothing_else(bool isCopied, params string[] inputs) =>
        Assert.Equal(isCopied, NeedsCopy(Sh("read", "true").Reads(inputs)));

    [Fact]
    public void A_reader_that_gets_no_shared_copy_here_causes_none() => Assert.DoesNotContain(
        [
            Reader with { Inputs = [Reader.Inputs[0] with { IsReadOnly = true }] },
            Reader with { Inputs = [Reader.Inputs[0] with { IsWritable = true }] },
            Reader with { Arguments = ["sh", "-c", "chmod u+w d/f"] },
            Reader with { Plugin = "noop", Arguments = [] },
            Reader with { Placement = Placement.Parse("beta") },
        ],
        NeedsCopy);

    private static bool NeedsCopy(ActivitySpec reader)
    {
        ActivitySpec make = Sh("make", "true", "d").Reads("activity://before");
        CampaignGraph graph = Graph([], Sh("before", "true", "b"), Sh("beside", "true", "c"), make, reader);
        return NextReaders.NeedCopy(Of(graph, "make"), s_agent, "d/f");
    }
}
