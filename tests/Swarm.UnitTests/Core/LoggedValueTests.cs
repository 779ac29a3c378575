using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class LoggedValueTests
{
    private static readonly OutputManifest s_largest = LoggedValues.Of(new byte[LoggedValues.MaxBytes]);

    [Fact]
    public void A_value_travels_with_its_outcome_only_if_it_is_the_content_of_the_outputs()
    {
        Swarm.Protocol.V1.ActivityOutcome wire =
            OutcomeCodec.Encode(new ActivityOutcome.Succeeded(LoggedValues.Of("42"u8.ToArray()), RunFigures.None));
        byte[]? Decode() => ((ActivityOutcome.Succeeded)OutcomeCodec.Decode(wire)).Outputs.Content;
        Assert.Equal("42"u8.ToArray(), Decode());

        wire.Succeeded.Value = Google.Protobuf.ByteString.CopyFromUtf8("43");

        Assert.Null(Decode());
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void A_campaign_puts_no_more_values_into_the_log_than_its_budget()
    {
        const int Fitting = (int)(LoggedValues.MaxCampaignBytes / LoggedValues.MaxBytes);
        SoloSwarm swarm = new();
        swarm.Submit(
            [.. Enumerable.Range(0, Fitting + 50).Select(i => new ActivitySpec { Name = $"a{i}", Plugin = "noop" })]);
        for (int ended = 0; ended < Fitting + 50;)
        {
            swarm.Pass(10_000);
            for (; ended < swarm.Runs.Count; ended++)
            {
                swarm.End(swarm.Runs[ended], swarm.Runs[ended].MayLogValue ? s_largest : OutputManifest.Empty);
            }
        }

        Assert.InRange(swarm.Runs.Count(run => run.MayLogValue), Fitting - 50, Fitting);
    }

    [Theory]
    [InlineData(ProtocolVersion.LoggedValues - 1)]
    [InlineData(ProtocolVersion.LoggedValues)]
    public void Values_hold_under_random_faults_and_through_snapshots(int protocol)
    {
        int kept = 0;
        for (ulong seed = 1; seed <= 3; seed++)
        {
            Simulator simulator =
                new(seed, new SimOptions { HasValues = true, HasSnapshots = true, Protocol = protocol });
            simulator.Run();
            kept += simulator.World.Monitor.Values.Count;
        }

        Assert.Equal(protocol == ProtocolVersion.LoggedValues, kept > 0);
    }
}
