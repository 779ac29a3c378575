using Swarm.Core.Membership;
using Swarm.Core.Scheduling;
using Swarm.Core.Signing;

namespace Swarm.Core.Overlay;

/// <summary>
/// This agent's part in choosing the rings. Everybody tells a small committee how far others are; its first three
/// members each search for good rings, all of it weigh what they propose, and a quorum of votes puts the best into the
/// log. Nothing waits for it: until then the view uses the rings that follow from the ones before.
/// </summary>
internal sealed class RingCouncil(CoreSettings settings, LogFold fold, AppendTable appends)
{
    internal const int Proposers = 3;

    // So many of a hundred members must have told what they measured before a search is worth its while. Where only
    // ways to landmarks are measured, nobody else knows how far a member is that has told nothing.
    private const int EnoughPercent = 90;
    private const int EnoughPercentOfLandmarks = 100;

    // Rings are not replaced for less: 3 in a hundred, and 2 ms. Who votes asks half of it, for it measures otherwise.
    private const int LeastGainPercent = 3;
    private const int LeastGainMicros = 2_000;

    // How long a choice may take before it is begun anew; each time twice as long.
    private const long FirstPatienceMicros = 10_000_000;

    // A member that has just started answers slowly, so first measurements differ. By now each was reported twice more.
    internal const long ConfirmMicros = 125_000_000;

    private readonly SortedDictionary<int, Instant> _suspectedAt = [];
    private readonly SortedSet<AgentId> _named = [];
    private Committee _committee = Committee.None;
    private MemberKey _self;
    private int[]?[] _rows = [];
    private HashSet<int> _measured = [];
    private RingBallot _ballot = new(Committee.None, default);
    private RingProposal? _own;
    private long _patienceMicros;
    private Instant _dueAt;
    private Instant _saidAt;
    private Instant _votedAt;
    private Instant? _choiceAt;
    private Instant? _chosenAt;
    private bool _isSearching;
    private int _tries;

    /// <summary>Who chooses the rings of the view in force.</summary>
    internal Committee Committee => _committee;

    /// <summary>Begins in a view.</summary>
    internal void Begin(MemberKey self, Instant now)
    {
        _self = self;
        _committee = RingLog.CommitteeOf(fold.Views.Swarm, fold.View);
        _rows = new int[]?[fold.View.Members.Count];
        _measured = [.. LatencySurvey.PlacesIn(fold.View)];
        _named.Clear();
        _suspectedAt.Clear();
        _patienceMicros = FirstPatienceMicros;
        BeginAnew(now, settings.RowsWaitMicros + settings.RepeatMicros);
    }

    /// <summary>The view has rings of its own now; after a while better ones are looked for.</summary>
    internal void OnInstalled(Instant now)
    {
        _patienceMicros = FirstPatienceMicros;
        BeginAnew(now, settings.RingsAgainMicros);
    }

    /// <summary>Hears what a member measured.</summary>
    internal void OnTold(MemberKey from, PeerMessage.LatenciesTold told)
    {
        int place = fold.View.PlaceOf(from.Agent);
        if (place < 0 || Rank < 0 || told.Places.Count != told.Micros.Count)
        {
            return;
        }

        int[] row = _rows[place] is { } known ? [.. known] : new int[_rows.Length];
        for (int i = 0; i < told.Places.Count; i++)
        {
            if (_measured.Contains(told.Places[i]))
            {
                row[told.Places[i]] = Math.Clamp(told.Micros[i], 0, LatencyRows.MostMicros);
            }
        }

        _rows[place] = row;
    }

    /// <summary>Hears a proposal and has it weighed.</summary>
    internal void OnProposed(MemberKey from, RingProposal proposal, Instant now, Outbox outbox)
    {
        if (Rank >= 0 && _committee.RankOf(from) is >= 0 and < Proposers && proposal.Generation == Next
            && _ballot.IsNew(from, proposal, now))
        {
            outbox.Add(new Effect.Arrange(Task(from) with { Proposal = proposal }));
        }
    }

    /// <summary>Hears what came out of a search, or of weighing.</summary>
    internal void OnArranged(RingFinding finding, Instant now, Outbox outbox)
    {
        bool isOwn = finding.By == _self;

        // A search outlives the view that it is for, and the incarnation that began it.
        _isSearching &= finding.By.Agent != _self.Agent;
        if (finding.Proposal.Epoch != fold.View.Epoch || finding.Proposal.Generation != Next || Rank < 0)
        {
            return;
        }

        foreach (int place in finding.Doubted)
        {
            _suspectedAt.TryAdd(place, now);
        }

        // Rings are also refused when two honest members have different measurements. That is no evidence.
        if (finding.Problem.Length > 0 && !_named.Contains(finding.By.Agent)
            && finding.Proposal.ContradictsItself(fold.View.Epoch, _rows.Length))
        {
            Name(finding.By, $"its rings are refused: {finding.Problem}", outbox);
        }

        bool isGood = finding.Problem.Length == 0 && IsGain(finding, isOwn ? 1 : 2);
        _ballot.Add(finding, isGood);
        _choiceAt ??= isGood ? now : null;
        _dueAt = isOwn ? now.Plus(settings.RingsAgainMicros) : _dueAt;
        if (isOwn && isGood)
        {
            _own = finding.Proposal;
            _saidAt = now;
            Tell(new PeerMessage.RingsProposed(_own), outbox);
        }
    }

    /// <summary>Hears a vote.</summary>
    internal void OnVoted(MemberKey from, RingVote vote)
    {
        if (vote.Voter == from)
        {
            _ballot.Add(vote);
        }
    }

    /// <summary>Hears its own vote back, signed.</summary>
    internal void OnSigned(PeerMessage.RingsVoted voted, Outbox outbox)
    {
        if (voted.Vote.Epoch == fold.View.Epoch && voted.Vote.Voter == _self)
        {
            _ballot.Add(voted.Vote);
            Tell(voted, outbox);
        }
    }

    /// <summary>Does what it is time for.</summary>
    internal void Work(Instant now, Outbox outbox)
    {
        if (Rank < 0 || _rows.Length < 2)
        {
            return;
        }

        if (_choiceAt is { } since && now.Since(since) > _patienceMicros)
        {
            _patienceMicros = Math.Min(2 * _patienceMicros, settings.RingsAgainMicros);
            BeginAnew(now, Next == 1 ? 0 : settings.RingsAgainMicros);
        }

        if (Rank < Proposers && _own is null && !_isSearching && IsDue(now))
        {
            _isSearching = true;
            outbox.Add(new Effect.Arrange(Search()));
        }

        if (_own is not null && now.Since(_saidAt) >= 2 * settings.RepeatMicros)
        {
            _saidAt = now;
            Tell(new PeerMessage.RingsProposed(_own), outbox);
        }

        Vote(now, outbox);
        Install(now, outbox);
        Confirm(now, outbox);
    }

    private void Confirm(Instant now, Outbox outbox)
    {
        foreach ((int place, _) in _suspectedAt.Where(one => now.Since(one.Value) >= ConfirmMicros).ToArray())
        {
            _suspectedAt.Remove(place);
            if (new LatencyRows(_rows).Understates(place))
            {
                Name(
                    fold.View.Members[place].Key,
                    "for two minutes it has reported much lower latencies than most members measure",
                    outbox);
            }
        }
    }

    private int Rank => _committee.RankOf(_self);

    private long Next => fold.Rings.NextGeneration(fold.View);

    private bool IsDue(Instant now) => now >= _dueAt
        || (Next == 1 && !_ballot.HasHeard(_self)
            && _rows.Count(row => row is not null) * 100 >= _rows.Length * Enough);

    private int Enough => _rows.Length > LatencySurvey.MostInMesh ? EnoughPercentOfLandmarks : EnoughPercent;

    private RingTask Task(MemberKey by) => new(by, fold.View.Epoch, Next, new LatencyRows([.. _rows]))
    {
        Present = Next > 1 ? fold.Rings.In(fold.View).Rings : null,
    };

    // The first goes on from the rings that are there, the others begin anew: neither is always better.
    private RingTask Search() => Task(_self) with
    {
        Start = Rank == 0 && !fold.Rings.In(fold.View).IsOfNames ? fold.Rings.In(fold.View).Rings : null,
        Steps = Math.Min(settings.RingSteps, settings.RingSteps / 100 * _rows.Length),
        Seed = Rng.Mix(fold.Views.Swarm.Prefix + ((ulong)fold.View.Epoch << 16) + ((ulong)Next << 4) + (ulong)Rank),
    };

    private static bool IsGain(RingFinding finding, int part)
    {
        long gain = (long)finding.PresentDiameter - finding.Diameter;
        return finding.PresentDiameter == 0 || (gain * part >= LeastGainMicros
            && gain * 100 * part >= (long)finding.PresentDiameter * LeastGainPercent);
    }

    // For the best that came in time; when that led to nothing, for what most others want.
    private void Vote(Instant now, Outbox outbox)
    {
        int expected = Math.Min(Proposers, _committee.Members.Count);
        if (_choiceAt is not { } since || !_ballot.HasChoice
            || (_ballot.Heard < expected && now.Since(since) < settings.RepeatMicros)
            || (_tries > 0 && now.Since(_votedAt) < 2 * settings.RepeatMicros))
        {
            return;
        }

        Digest wanted = _tries > 0 ? _ballot.MostWanted(_self, _tries) : _ballot.Best();
        _tries++;
        _votedAt = now;
        if (_ballot.VoteOf(_self, wanted) is { } said)
        {
            Tell(new PeerMessage.RingsVoted(said), outbox);
            return;
        }

        RingVote vote = new(fold.View.Epoch, wanted, _self, default);
        outbox.Add(new Effect.Sign(new PeerMessage.RingsVoted(vote), Statement.Of(vote, fold.Views.Swarm)));
    }

    // Whoever proposed the rings appends them at once, the others by rank if they do not come.
    private void Install(Instant now, Outbox outbox)
    {
        if (_ballot.Chosen() is not { } chosen)
        {
            return;
        }

        _chosenAt ??= now;
        int turn = chosen.By == _self ? 0 : Rank + 1;
        if (now.Since(_chosenAt.Value) >= turn * settings.AppendRankMicros)
        {
            appends.TryAppend(new AppendKey(AppendPurpose.Rings), chosen.Entry, now, outbox);
        }
    }

    private void BeginAnew(Instant now, long dueInMicros)
    {
        _dueAt = now.Plus(dueInMicros);
        _ballot = new RingBallot(_committee, fold.Views.Swarm);
        _own = null;
        _choiceAt = _chosenAt = null;
        _tries = 0;
    }

    // Each once in a view: it is for people, who look after that agent.
    private void Name(MemberKey member, string why, Outbox outbox)
    {
        if (_named.Add(member.Agent))
        {
            outbox.Observe(new AgentEvent.OverlayDoubted(member, why));
        }
    }

    private void Tell(PeerMessage message, Outbox outbox)
    {
        foreach (MemberKey member in _committee.Members.Where(member => member != _self))
        {
            outbox.Send(member.Agent, message);
        }
    }
}
