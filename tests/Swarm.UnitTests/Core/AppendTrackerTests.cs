using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>
/// Only one append per purpose is in flight. Applying the entry frees the purpose, whether its acknowledgement arrives
/// before or after.
/// </summary>
public sealed class AppendTrackerTests
{
    private static readonly AppendKey s_key = new(AppendPurpose.Results);
    private static readonly LogEntry s_entry = new LogEntry.LossRefuted(1);
    private readonly AppendTracker _tracker = new(new CoreSettings
    {
        Capabilities = new([], [], [], Resources.OneCore, 1000),
        PublicKey = FakeSignatures.KeyOf(AgentId.Parse("a")),
        Endpoint = "a:1",
    });

    [Fact]
    public void An_entry_applied_before_its_acknowledgement_frees_the_purpose()
    {
        Instant now = new(0);
        long number = _tracker.TryAppend(s_key, s_entry, now, new Outbox());
        _tracker.OnApplied(7);
        _tracker.OnCompleted(number, new AppendOutcome.Stored(7), now);
        Assert.NotEqual(0, _tracker.TryAppend(s_key, s_entry, now, new Outbox()));
    }

    [Fact]
    public void An_acknowledgement_alone_does_not_free_the_purpose()
    {
        Instant now = new(0);
        long number = _tracker.TryAppend(s_key, s_entry, now, new Outbox());
        _tracker.OnCompleted(number, new AppendOutcome.Stored(7), now);
        Assert.Equal(0, _tracker.TryAppend(s_key, s_entry, now, new Outbox()));
        _tracker.OnApplied(7);
        Assert.NotEqual(0, _tracker.TryAppend(s_key, s_entry, now, new Outbox()));
    }

    [Fact]
    public void An_unknown_outcome_is_retried_after_a_delay()
    {
        long number = _tracker.TryAppend(s_key, s_entry, new Instant(0), new Outbox());
        _tracker.OnCompleted(number, new AppendOutcome.Unknown("no answer"), new Instant(10));
        Assert.Equal(0, _tracker.TryAppend(s_key, s_entry, new Instant(20), new Outbox()));
        Assert.NotEqual(0, _tracker.TryAppend(s_key, s_entry, new Instant(10_000_000), new Outbox()));
    }
}
