using Swarm.Core.Membership;
using Swarm.Core.Scheduling;
using Swarm.Core.Signing;

namespace Swarm.Core.Overlay;

/// <summary>
/// This agent's part in agreeing on the overlay rings. All members report latencies to a small committee. Its first
/// three members each search for good rings, the whole committee evaluates their proposals, and a quorum of votes puts
/// the best into the log. Nothing blocks on this: until then the view uses rings derived from the previous ones.
/// </summary>
internal sealed class RingCouncil(CoreSettings settings, LogFold fold, AppendTable appends)
{
    internal const int Proposers = 3;

    // The percentage of members that must have reported before a search starts. With landmarks all must, because no
    // other member measures the path to one that has not reported.
    private const int EnoughPercent = 90;
    private const int EnoughPercentOfLandmarks = 100;

    // New rings must gain at least 3% and 2 ms. A voter requires only half of that, because its measurements differ.
    private const int LeastGainPercent = 3;
    private const int LeastGainMicros = 2_000;

    // The timeout after which a choice restarts. It doubles each time.
    private const long FirstPatienceMicros = 10_000_000;

    // A member that has just started replies slowly, so first measurements disagree. By this time each has been
    // reported twice more.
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

    /// <summary>The ring committee of the current view.</summary>
    internal Committee Committee => _committee;

    /// <summary>Starts a new view.</summary>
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

    /// <summary>Schedules the next search after rings were installed.</summary>
    internal void OnInstalled(Instant now)
    {
        _patienceMicros = FirstPatienceMicros;
        BeginAnew(now, settings.RingsAgainMicros);
    }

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

    /// <summary>Requests the evaluation of a received proposal.</summary>
    internal void OnProposed(MemberKey from, RingProposal proposal, Instant now, Outbox outbox)
    {
        if (Rank >= 0 && _committee.RankOf(from) is >= 0 and < Proposers && proposal.Generation == Next
            && _ballot.IsNew(from, proposal, now))
        {
            outbox.Add(new Effect.Arrange(Task(from) with { Proposal = proposal }));
        }
    }

    /// <summary>Handles the result of a search or an evaluation.</summary>
    internal void OnArranged(RingFinding finding, Instant now, Outbox outbox)
    {
        bool isOwn = finding.By == _self;

        // A search can outlive its view and the incarnation that started it.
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

    internal void OnVoted(MemberKey from, RingVote vote)
    {
        if (vote.Voter == from)
        {
            _ballot.Add(vote);
        }
    }

    /// <summary>Counts and sends this member's own vote once it is signed.</summary>
    internal void OnSigned(PeerMessage.RingsVoted voted, Outbox outbox)
    {
        if (voted.Vote.Epoch == fold.View.Epoch && voted.Vote.Voter == _self)
        {
            _ballot.Add(voted.Vote);
            Tell(voted, outbox);
        }
    }

    /// <summary>Does the work that is due.</summary>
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

    // The first proposer improves the current rings and the others start from scratch, since neither approach always
    // wins.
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

    // Votes for the best proposal that arrived in time. If that yields no quorum, votes with the majority.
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

    // The proposer of the rings appends them at once. The others follow by rank if the entry does not appear.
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

    // Reports each member at most once per view, for the operator.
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
