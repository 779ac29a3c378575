using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Membership;

/// <summary>
/// This process's own membership: it requests to join, learns its incarnation from its own log entry, refutes loss
/// claims, and announces its leave.
/// </summary>
internal sealed class LocalMembership(
    CoreSettings settings, AgentId agent, Rng rng, ReplicatedState state, AppendTracker appends)
{
    // An agent that is removed again soon after rejoining backs off exponentially, so that one bad link does not cause
    // a view change every few seconds.
    private const long FlapWindowMicros = 120_000_000;
    private const long FirstBackoffMicros = 4_000_000;
    private const long MaxBackoffMicros = 32_000_000;

    private Digest _nonce = rng.Nonce();
    private Incarnation _previous;
    private bool _isEvicted;
    private Instant? _removedAt;
    private long _backoffMicros;
    private (MemberView View, MemberKey Key) _cachedFor = (MemberView.None, default);
    private bool _isMember;

    /// <summary>The agent and its incarnation; default until its own entry is read.</summary>
    internal MemberKey Key { get; private set; }

    /// <summary>
    /// Whether the view lists this process. The result is cached, because it is needed at every step.
    /// </summary>
    internal bool IsMember
    {
        get
        {
            if (!ReferenceEquals(_cachedFor.View, state.View) || _cachedFor.Key != Key)
            {
                _cachedFor = (state.View, Key);
                _isMember = Key != default && state.View.Has(Key);
            }

            return _isMember;
        }
    }

    internal bool IsLeaving { get; private set; }

    /// <summary>Whether it leaves its started runs to the agent's next process.</summary>
    internal bool IsRestarting { get; private set; }

    internal void Leave(bool isRestart = false) => (IsLeaving, IsRestarting) = (true, isRestart);

    /// <summary>Prepares to join as a new incarnation after this process was removed from the view.</summary>
    internal void Rejoin(Instant now)
    {
        _backoffMicros = _removedAt is not { } before || now.Since(before) > FlapWindowMicros ? 0
            : Math.Clamp(2 * _backoffMicros, FirstBackoffMicros, MaxBackoffMicros);
        _removedAt = now;
        _previous = Key == default ? _previous : Key.Incarnation;
        Key = default;
        _nonce = rng.Nonce();
    }

    /// <summary>Handles an applied entry of this agent.</summary>
    /// <returns>Whether the entry gives this process its incarnation.</returns>
    internal bool OnEntry(AgentInput.LogEntryRead entry, Outbox outbox)
    {
        Digest? nonce = entry.Event switch
        {
            LogEntry.Founded founded => founded.Nonce,
            LogEntry.Joining joining => joining.Nonce,
            _ => null,
        };
        if (nonce == _nonce)
        {
            Key = new MemberKey(agent, new Incarnation(entry.Sequence));
            return true;
        }

        if (nonce is not null && Key != default)
        {
            outbox.Add(new Effect.Stop($"another process of agent '{agent}' has taken over"));
        }

        return false;
    }

    /// <summary>Stops the process if an operator has evicted this agent.</summary>
    internal void StopIfEvicted(Outbox outbox)
    {
        if (!_isEvicted && state.Views.Bans.GetEvictionReason(agent) is { } reason)
        {
            _isEvicted = true;
            outbox.Add(new Effect.Stop(
                $"an operator evicted agent '{agent}' ({reason}); run 'swarm agent pardon {agent}' at another agent to "
                + "readmit it"));
        }
    }

    /// <summary>Appends the pending request to found, join or leave the swarm.</summary>
    internal void JoinOrLeave(bool mayLeave, Instant now, Outbox outbox)
    {
        if (mayLeave)
        {
            if (Key != default && state.Views.Roster.IsNewest(Key) && !state.Views.Roster.IsLeaving(agent))
            {
                LogEntry.Leaving leaving = new(Key.Incarnation) { IsRestart = IsRestarting };
                appends.TryAppend(new AppendKey(AppendPurpose.Leave), leaving, now, outbox);
            }
        }
        else if (_removedAt is { } since && now.Since(since) < _backoffMicros)
        {
            // Still backing off.
        }
        else if (state.Views.IsFounded)
        {
            LogEntry joining =
                new LogEntry.Joining(_nonce, settings.PublicKey, settings.Endpoint, settings.Capabilities)
                {
                    Previous = _previous,
                    Protocol = settings.Protocol,
                };
            appends.TryAppend(new AppendKey(AppendPurpose.Join), joining, now, outbox);
        }
        else if (settings.MayFound)
        {
            LogEntry founded =
                new LogEntry.Founded(
                    _nonce, settings.Rules, settings.PublicKey, settings.Endpoint, settings.Capabilities)
                {
                    Trust = settings.Trust,
                    Protocol = settings.Protocol,
                };
            appends.TryAppend(new AppendKey(AppendPurpose.Join), founded, now, outbox);
        }
    }

    /// <summary>Refutes a claim that this agent has failed, unless it would only block the others.</summary>
    internal void RefuteLossClaims(FailureDetector detector, Instant now, Outbox outbox)
    {
        foreach ((ulong sequence, IReadOnlyCollection<AgentId> absent) in state.Views.Claims)
        {
            if (absent.Contains(agent) && !Yields(absent, detector, now))
            {
                appends.TryAppend(
                    new AppendKey(AppendPurpose.Presence), new LogEntry.LossRefuted(sequence), now, outbox);
                return;
            }
        }
    }

    // Two members without a path cannot outvote each other, so the newer one gives way. Half the timeout, because the
    // other may have noticed the silence first.
    private bool Yields(IReadOnlyCollection<AgentId> absent, FailureDetector detector, Instant now) =>
        settings.Protocol >= ProtocolVersion.Probes && state.View.Members.Count == 2
        && state.View.Members.MinBy(one => one.Key.Incarnation.Sequence)!.Agent is var older
        && !absent.Contains(older) && detector.SilentMicros(older, now) > detector.Health.TimeoutMicros / 2;
}
