using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;

namespace Swarm.UnitTests.Core.Signing;

/// <summary>Well-formed messages with extreme values must not crash or stall their receivers.</summary>
public sealed class ExtremesTests : IDisposable
{
    private readonly Loopback _swarm = new(3, new SwarmRules(AgreementMode.AllToAll, 4));

    public ExtremesTests() => _swarm.Form();

    private LoopbackAgent Liar => _swarm.Agents[2];

    public void Dispose() => _swarm.Dispose();

    // An honest member can append one too, if it is late and the view has shrunk.
    [Fact]
    public void A_decision_for_a_bucket_that_the_view_does_not_have_is_ignored()
    {
        _swarm.RunCampaign("before", 1);
        LogEntry.Assigned real = Written<LogEntry.Assigned>();
        Swarm.Protocol.V1.PoolEntry wire = LogEntryCodec.Wrap(real);
        wire.Assigned.Certificate.Slot.Bucket = 5;

        _swarm.Append(Liar.Id, LogEntryCodec.Unwrap(wire));

        AssertWorkGoesOn();
    }

    [Fact]
    public void Nobody_follows_to_a_ballot_that_has_no_next_one()
    {
        CoreQueries reading = Liar.Core.Queries;
        BallotChange change = new(new Slot(reading.View.Epoch, 0, 0), int.MaxValue, null, [], Liar.Core.Self, default);
        PeerMessage.BallotChanged said =
            new(change with { Signature = Liar.Key.Sign(Statement.Of(change, reading.Swarm)) }, null);
        _swarm.WhenSubmitted = () => Assert.All(
            _swarm.Agents[..2], other => Assert.True(_swarm.Arrive(new Letter(Liar.Core.Self, other.Id, said))));

        AssertWorkGoesOn();
    }

    [Fact]
    public void Nobody_joins_with_more_than_a_view_could_carry()
    {
        LogEntry.Joining joining = Written<LogEntry.Joining>();
        byte[] entry = LogEntryCodec.Encode(
            joining with { Capabilities = joining.Capabilities with { Tags = [new string('x', 1 << 20)] } });

        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(entry));
    }

    [Fact]
    public void A_host_that_cannot_be_written_on_the_wire_is_no_address()
    {
        // In Punycode, the first label would exceed 63 characters.
        string endpoint = string.Concat(Enumerable.Range(0, 25).Select(i => (char)(0x4e00 + (i * 811)))) + ".org:7000";

        Assert.Throws<UriFormatException>(() => new Uri($"https://{endpoint}").IdnHost);
        Assert.False(PeerAddress.IsValid(endpoint));
    }

    [Fact]
    public void The_times_of_any_run_fit_a_calendar()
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
