using Swarm.Core.Membership;

namespace Swarm.Core;

/// <summary>
/// This process's own membership: it requests to join, learns its incarnation from its own log entry, refutes loss
/// claims, and announces its leave.
/// </summary>
internal sealed class OwnProcess(CoreSettings settings, AgentId agent, Rng rng, LogFold fold, AppendTable appends)
{
    // An agent that is removed again soon after rejoining backs off exponentially, so that one bad link does not cause
    // a view change every few seconds.
    private const long SoonMicros = 120_000_000;
    private const long FirstPauseMicros = 4_000_000;
    private const long LongestPauseMicros = 32_000_000;

    private Digest _nonce = rng.Nonce();
    private Incarnation _before;
    private bool _isEvicted;
    private Instant? _leftOutAt;
    private long _pauseMicros;
    private (MemberView View, MemberKey Key) _looked = (MemberView.None, default);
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
            if (!ReferenceEquals(_looked.View, fold.View) || _looked.Key != Key)
            {
                _looked = (fold.View, Key);
                _isMember = Key != default && fold.View.Has(Key);
            }

            return _isMember;
        }
    }

    internal bool IsLeaving { get; private set; }

    internal void Leave() => IsLeaving = true;

    /// <summary>Prepares to join as a new incarnation after this process was removed from the view.</summary>
    internal void BeginAnew(Instant now)
    {
        _pauseMicros = _leftOutAt is not { } before || now.Since(before) > SoonMicros ? 0
            : Math.Clamp(2 * _pauseMicros, FirstPauseMicros, LongestPauseMicros);
        _leftOutAt = now;
        _before = Key == default ? _before : Key.Incarnation;
        Key = default;
        _nonce = rng.Nonce();
    }

    /// <summary>Handles an applied entry of this agent.</summary>
    /// <returns>Whether the entry gives this process its incarnation.</returns>
    internal bool OnEntry(AgentInput.PoolEntry entry, Outbox outbox)
    {
        Digest? nonce = entry.Event switch
        {
            PoolEvent.Founded founded => founded.Nonce,
            PoolEvent.Joining joining => joining.Nonce,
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
    internal void HeedEviction(Outbox outbox)
    {
        if (!_isEvicted && fold.Views.Bars.WhyEvicted(agent) is { } why)
        {
            _isEvicted = true;
            outbox.Add(new Effect.Stop(
                $"an operator evicted agent '{agent}' ({why}); run 'swarm agent pardon {agent}' at another agent to readmit it"));
        }
    }

    /// <summary>Appends the pending request to found, join or leave the swarm.</summary>
    internal void JoinOrLeave(Instant now, Outbox outbox)
    {
        if (IsLeaving)
        {
            if (Key != default && fold.Views.Roster.IsNewest(Key) && !fold.Views.Roster.IsLeaving(agent))
            {
                appends.TryAppend(
                    new AppendKey(AppendPurpose.Leave), new PoolEvent.Leaving(Key.Incarnation), now, outbox);
            }
        }
        else if (_leftOutAt is { } since && now.Since(since) < _pauseMicros)
        {
            // Still backing off.
        }
        else if (fold.Views.IsFounded)
        {
            PoolEvent joining =
                new PoolEvent.Joining(_nonce, settings.PublicKey, settings.Endpoint, settings.Capabilities)
                {
                    Before = _before,
                    Protocol = settings.Protocol,
                };
            appends.TryAppend(new AppendKey(AppendPurpose.Join), joining, now, outbox);
        }
        else if (settings.MayFound)
        {
            PoolEvent founded =
                new PoolEvent.Founded(
                    _nonce, settings.Rules, settings.PublicKey, settings.Endpoint, settings.Capabilities)
                {
                    Trust = settings.Trust,
                    Protocol = settings.Protocol,
                };
            appends.TryAppend(new AppendKey(AppendPurpose.Join), founded, now, outbox);
        }
    }

    /// <summary>Refutes a claim that this agent has failed.</summary>
    internal void AnswerClaims(Instant now, Outbox outbox)
    {
        foreach ((ulong sequence, IReadOnlyCollection<AgentId> absent) in fold.Views.Claims)
        {
            if (absent.Contains(agent))
            {
                appends.TryAppend(
                    new AppendKey(AppendPurpose.Presence), new PoolEvent.Present(sequence), now, outbox);
                return;
            }
        }
    }
}
