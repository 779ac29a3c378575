using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Hosting;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Agent.Security.Users;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>Appends a newer trust list to the log without flooding it.</summary>
public sealed class TrustListAppenderTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();
    private readonly List<LogEntry> _appended = [];

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task A_list_that_the_log_rejects_is_retried_with_backoff()
    {
        TrustListAppender appender = await CreateAppenderAsync();

        // No key that the log trusts has signed the list, or the rotations that it still remembers.
        Rotate(RetiredTrust.MaxCount + 1);
        for (int second = 0; second < 3_600; second++)
        {
            await appender.CheckAsync(default);
            _swarm.Time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.InRange(_appended.Count, 5, 15);
    }

    [Fact]
    public async Task A_log_that_has_missed_rotations_is_led_through_them()
    {
        TrustListAppender appender = await CreateAppenderAsync();
        Rotate(2);
        for (int second = 0; second < 60; second++)
        {
            await appender.CheckAsync(default);
            _swarm.Time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal([null, null, null], _appended.Cast<LogEntry.TrustListUpdated>().Select(entry => entry.Problem));
        Assert.Equal(Own.Text, ((LogEntry.TrustListUpdated)_appended[^1]).List);
    }

    private TrustStore Own { get; set; } = null!;

    private void Rotate(int times)
    {
        for (int i = 0; i < times; i++)
        {
            _swarm.Authority.BeginRotation();
            _swarm.Authority.FinishRotation();
            Assert.True(Own.TryAdopt(_swarm.Authority.TrustText));
        }
    }

    private async Task<TrustListAppender> CreateAppenderAsync()
    {
        AgentIdentity identity = await _swarm.EnrolAsync("a");
        Own = identity.Trust;
        AgentId self = AgentId.Parse("a");
        Capabilities capabilities = new([], [], [], Resources.OneCore, 1000);
        RequestAuthenticator logTrust = new(NullLogger.Instance, _swarm.Time);
        SwarmDirectory directory = new()
        {
            Current = new KnownSwarm(default, [new KnownPeer(new MemberKey(self, new Incarnation(1)), "a:1")]),
        };
        logTrust.Check(
            new LogEntry.Founded(default, SwarmRules.Default, FakeSignatures.KeyOf(self), "a:1", capabilities)
            {
                Trust = _swarm.Authority.TrustText,
            },
            0);
        return new TrustListAppender(
            new PeerIdentity(self, identity, null),
            logTrust,
            directory,
            (entry, _) =>
            {
                _appended.Add(logTrust.Check(entry, 0));
                return ValueTask.FromResult<AppendOutcome>(new AppendOutcome.Stored((ulong)_appended.Count));
            },
            _swarm.Time);
    }
}
