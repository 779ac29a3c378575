using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Agent.Security.Users;
using Swarm.Core.Messages;
using Xunit;

namespace Swarm.UnitTests.Security;

/// <summary>A snapshot's signature keeps counting if it was valid when it entered the log, and only then.</summary>
public sealed class SnapshotSignatureTests : IDisposable
{
    private readonly AuthorityFixture _swarm = new();

    public void Dispose() => _swarm.Dispose();

    [Fact]
    public async Task A_certificate_that_has_expired_vouches_for_what_it_signed_in_time()
    {
        AgentIdentity signer = await _swarm.EnrolAsync("a");
        AgentInput.LogEntryRead early = Sign(signer);
        _swarm.Time.Advance(TimeSpan.FromDays(400));
        AgentInput.LogEntryRead late = Sign(signer);

        Assert.Equal([true, false], await CountAsync(isAsOfEntry: false, early, late));
        Assert.Equal([true, false], await CountAsync(isAsOfEntry: true, early, late));
    }

    [Fact]
    public async Task A_retired_key_vouches_for_what_was_signed_before_its_retirement()
    {
        AgentIdentity first = await _swarm.EnrolAsync("a");
        AgentInput.LogEntryRead early = Sign(first);
        Rotate();
        AgentInput.LogEntryRead late = Sign(first);
        AgentInput.LogEntryRead between = Sign(await _swarm.EnrolAsync("b"));
        Rotate();

        Assert.Equal([true, false, true], await CountAsync(isAsOfEntry: true, early, late, between));
        Assert.Equal([false, false, false], await CountAsync(isAsOfEntry: false, early, late, between));
    }

    [Fact]
    public async Task A_rotation_does_not_revive_what_a_revoked_certificate_signed()
    {
        AgentIdentity stolen = await _swarm.EnrolAsync("a");
        AgentInput.LogEntryRead early = Sign(stolen);
        _swarm.Authority.Revoke(new Revocation(PrincipalKind.Agent, "a", null, _swarm.Time.GetUtcNow(), "stolen"));
        AgentInput.LogEntryRead late = Sign(stolen);
        Rotate();

        Assert.Empty(_swarm.Authority.Bundle.Revocations);
        Assert.Equal([true, false], await CountAsync(isAsOfEntry: true, early, late));
    }

    private void Rotate()
    {
        _swarm.Authority.BeginRotation();
        _swarm.Authority.FinishRotation();
    }

    private AgentInput.LogEntryRead Sign(AgentIdentity signer)
    {
        _swarm.Time.Advance(TimeSpan.FromMinutes(1));
        long micros = (long)(_swarm.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        _swarm.Time.Advance(TimeSpan.FromMinutes(1));
        return new(9, signer.Agent, micros, new SnapshotSignatures(signer).Sign(5, default));
    }

    // The verifier is enrolled now, as on the host that a backup is restored to.
    private async Task<IEnumerable<bool>> CountAsync(bool isAsOfEntry, params AgentInput.LogEntryRead[] entries)
    {
        SnapshotSignatures verifier = new(await _swarm.EnrolAsync(isAsOfEntry ? "v" : "w"));
        return entries.Select(
            entry => verifier.GetRefusalReason(entry, (LogEntry.SnapshotSigned)entry.Event, isAsOfEntry) is null);
    }
}
