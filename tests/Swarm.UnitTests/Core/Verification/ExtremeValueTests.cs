using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>Well-formed messages with extreme values must not crash or stall their receivers.</summary>
public sealed class ExtremeValueTests : IDisposable
{
    private readonly Loopback _swarm = new(3, new SwarmRules(AgreementMode.AllToAll, 4));

    public ExtremeValueTests() => _swarm.Form();

    private LoopbackAgent Byzantine => _swarm.Agents[2];

    public void Dispose() => _swarm.Dispose();

    // An honest member can append one too, if it is late and the view has shrunk.
    [Fact]
    public void A_decision_for_a_bucket_that_the_view_does_not_have_is_ignored()
    {
        _swarm.RunCampaign("before", 1);
        LogEntry.Assigned real = Written<LogEntry.Assigned>();
        Swarm.Protocol.V1.PoolEntry wire = LogEntryCodec.Wrap(real);
        wire.Assigned.Certificate.Slot.Bucket = 5;

        _swarm.Append(Byzantine.Id, LogEntryCodec.Unwrap(wire));

        AssertWorkGoesOn();
    }

    [Fact]
    public void A_ballot_change_to_the_maximum_ballot_is_not_followed()
    {
        CoreQueries queries = Byzantine.Core.Queries;
        BallotChange change =
            new(new Slot(queries.View.Epoch, 0, 0), int.MaxValue, null, [], Byzantine.Core.Self, default);
        PeerMessage.BallotChanged message =
            new(change with { Signature = Byzantine.Key.Sign(Statement.Of(change, queries.Swarm)) }, null);
        _swarm.WhenSubmitted = () => Assert.All(
            _swarm.Agents[..2],
            other => Assert.True(_swarm.Arrive(new LoopbackPacket(Byzantine.Core.Self, other.Id, message))));

        AssertWorkGoesOn();
    }

    [Fact]
    public void An_oversized_join_request_is_rejected()
    {
        LogEntry.Joining joining = Written<LogEntry.Joining>();
        byte[] entry = LogEntryCodec.Encode(
            joining with { Capabilities = joining.Capabilities with { Tags = [new string('x', 1 << 20)] } });

        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(entry));
    }

    [Fact]
    public void A_host_name_that_cannot_be_encoded_is_invalid()
    {
        // In Punycode, the first label would exceed 63 characters.
        string endpoint = string.Concat(Enumerable.Range(0, 25).Select(i => (char)(0x4e00 + (i * 811)))) + ".org:7000";

        Assert.Throws<UriFormatException>(() => new Uri($"https://{endpoint}").IdnHost);
        Assert.False(PeerAddress.IsValid(endpoint));
    }

    [Fact]
    public void Decoded_run_times_fit_in_a_TimeSpan()
    {
        const long Most = long.MaxValue;
        RunFigures read = ModelCodec.Decode(
            ModelCodec.Encode(new RunFigures(Most, Most, Most, Most) { Usage = new ProgramUsage(Most) }));

        Assert.All(
            [read.StagingMicros, read.RunMicros, read.KeepMicros, read.Usage.CpuMicros],
            micros => Assert.InRange(TimeSpan.FromMicroseconds(micros).TotalDays / 365, 100, 600));
    }

    private T Written<T>() => _swarm.Log.Select(entry => entry.Event).OfType<T>().First();

    private void AssertWorkGoesOn()
    {
        _swarm.RunCampaign("after", 4);
        Assert.Equal(ActivityState.Completed, _swarm.Agents[0].Core.Queries.Find(CampaignId.Parse("after"))!.State);
    }
}
