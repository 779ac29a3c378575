using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Overlay;
using Swarm.Core.Topology;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Overlay;

/// <summary>
/// This agent's part in agreeing on the overlay rings. All members report latencies to a small committee. Its first
/// three members each search for good rings, the whole committee evaluates their proposals, and a quorum of votes puts
/// the best into the log. Nothing blocks on this: until then the view uses rings derived from the previous ones.
/// </summary>
internal sealed class OverlayAgreement(CoreSettings settings, ReplicatedState state, AppendTracker appends)
{
    internal const int Proposers = 3;

    // The percentage of members that must have reported before a search starts. With landmarks all must, because no
    // other member measures the path to one that has not reported.
    private const int MinReportPercent = 90;
    private const int MinReportPercentWithLandmarks = 100;

    // New rings must gain at least 3% and 2 ms. A voter requires only half of that, because its measurements differ.
    private const int MinGainPercent = 3;
    private const int MinGainMicros = 2_000;

    // The timeout after which a choice restarts. It doubles each time.
    private const long FirstTimeoutMicros = 10_000_000;

    // How soon rings with a broken link are searched again. Links that break together then cost one search.
    private const long RepairMicros = 10_000_000;

    // A member that has just started replies slowly, so first measurements disagree. By this time each has been
    // reported twice more.
    internal const long ConfirmMicros = 125_000_000;

    private readonly SortedDictionary<int, Instant> _suspectedAt = [];
    private readonly SortedSet<AgentId> _reported = [];
    private Committee _committee = Committee.None;
    private MemberKey _self;
    private int[]?[] _rows = [];
    private HashSet<int> _measured = [];
    private RingBallot _ballot = new(Committee.None, default);
    private RingProposal? _own;
    private long _timeoutMicros;
    private Instant _dueAt;
    private Instant _lastSentAt;
    private Instant _votedAt;
    private Instant? _choiceAt;
    private Instant? _chosenAt;
    private bool _isSearching;
    private bool _mayBeBroken;
    private int _tries;

    /// <summary>The ring committee of the current view.</summary>
    internal Committee Committee => _committee;

    /// <summary>Starts a new view.</summary>
    internal void Begin(MemberKey self, Instant now)
    {
        _self = self;
        _committee = RingState.CommitteeOf(state.Views.Swarm, state.View);
        _rows = new int[]?[state.View.Members.Count];
        _measured = [.. LatencySurvey.TargetsIn(state.View)];
        _reported.Clear();
        _suspectedAt.Clear();
        _timeoutMicros = FirstTimeoutMicros;
        Restart(now, settings.RowsWaitMicros + settings.RepeatMicros);
    }

    /// <summary>Schedules the next search after rings were installed.</summary>
    internal void OnInstalled(Instant now)
    {
        _timeoutMicros = FirstTimeoutMicros;
        _mayBeBroken = true;
        Restart(now, settings.RingsAgainMicros);
    }

    internal void OnLatencyReport(MemberKey from, PeerMessage.LatencyReport report)
    {
        int place = state.View.IndexOf(from.Agent);
        if (place < 0 || Rank < 0 || report.Indexes.Count != report.Micros.Count)
        {
            return;
        }

        int[] row = _rows[place] is { } known ? [.. known] : new int[_rows.Length];
        for (int i = 0; i < report.Indexes.Count; i++)
        {
            (int other, int micros) = (report.Indexes[i], report.Micros[i]);
            if (other >= 0 && other < row.Length)
            {
                _mayBeBroken |= micros == LatencyReports.NoLink;
                row[other] = micros == LatencyReports.NoLink ? micros
                    : _measured.Contains(other) ? Math.Clamp(micros, 0, LatencyReports.MaxMicros) : 0;
            }
        }

        _rows[place] = row;
    }

    /// <summary>Requests the evaluation of a received proposal.</summary>
    internal void OnProposed(MemberKey from, RingProposal proposal, Instant now, Outbox outbox)
    {
        if (Rank >= 0 && _committee.RankOf(from) is >= 0 and < Proposers && proposal.Generation == NextGeneration
            && _ballot.IsNew(from, proposal, now))
        {
            outbox.Add(new Effect.ComputeRings(CreateTask(from) with { Proposal = proposal }));
        }
    }

    /// <summary>Handles the result of a search or an evaluation.</summary>
    internal void OnRingsComputed(RingTaskResult result, Instant now, Outbox outbox)
    {
        bool isOwn = result.By == _self;

        // A search can outlive its view and the incarnation that started it.
        _isSearching &= result.By.Agent != _self.Agent;
        if (result.Proposal.Epoch != state.View.Epoch || result.Proposal.Generation != NextGeneration || Rank < 0)
        {
            return;
        }

        foreach (int place in result.Outliers)
        {
            _suspectedAt.TryAdd(place, now);
        }

        // Rings are also refused when two honest members have different measurements. That is no evidence.
        if (result.Problem.Length > 0 && !_reported.Contains(result.By.Agent)
            && result.Proposal.ContradictsItself(state.View.Epoch, _rows.Length))
        {
            ReportMisbehaviour(result.By, $"its rings are refused: {result.Problem}", outbox);
        }

        bool isAcceptable = result.Problem.Length == 0 && IsBetter(result, isOwn ? 1 : 2);
        _ballot.Add(result, isAcceptable);
        _choiceAt ??= isAcceptable ? now : null;
        _dueAt = isOwn ? now.Plus(settings.RingsAgainMicros) : _dueAt;
        if (isOwn && isAcceptable)
        {
            _own = result.Proposal;
            _lastSentAt = now;
            SendToCommittee(new PeerMessage.RingsProposed(_own), outbox);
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
        if (voted.Vote.Epoch == state.View.Epoch && voted.Vote.Voter == _self)
        {
            _ballot.Add(voted.Vote);
            SendToCommittee(voted, outbox);
        }
    }

    /// <summary>Does the work that is due.</summary>
    internal void Work(Instant now, Outbox outbox)
    {
        if (Rank < 0 || _rows.Length < 2)
        {
            return;
        }

        if (_choiceAt is { } since && now.Since(since) > _timeoutMicros)
        {
            _timeoutMicros = Math.Min(2 * _timeoutMicros, settings.RingsAgainMicros);
            Restart(now, NextGeneration == 1 ? 0 : settings.RingsAgainMicros);
        }

        if (_mayBeBroken && _dueAt > now.Plus(RepairMicros) && BrokenLinksInUse > 0)
        {
            _dueAt = now.Plus(RepairMicros);
        }

        // The end of a search sets the time of the next one.
        _mayBeBroken &= _isSearching;
        if (Rank < Proposers && _own is null && !_isSearching && IsDue(now))
        {
            _isSearching = true;
            outbox.Add(new Effect.ComputeRings(Search()));
        }

        if (_own is not null && now.Since(_lastSentAt) >= 2 * settings.RepeatMicros)
        {
            _lastSentAt = now;
            SendToCommittee(new PeerMessage.RingsProposed(_own), outbox);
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
            if (new LatencyReports(_rows).Understates(place))
            {
                ReportMisbehaviour(
                    state.View.Members[place].Key,
                    "for two minutes it has reported much lower latencies than most members measure",
                    outbox);
            }
        }
    }

    private int Rank => _committee.RankOf(_self);

    private long NextGeneration => state.Rings.NextGeneration(state.View);

    private bool IsDue(Instant now) => now >= _dueAt
        || (NextGeneration == 1 && !_ballot.HasEvaluated(_self)
            && _rows.Count(row => row is not null) * 100 >= _rows.Length * RequiredPercent);

    private int RequiredPercent =>
        _rows.Length > LatencySurvey.MaxMeshSize ? MinReportPercentWithLandmarks : MinReportPercent;

    private RingTask CreateTask(MemberKey by) =>
        new(by, state.View.Epoch, NextGeneration, new LatencyReports([.. _rows]))
        {
            Current = NextGeneration > 1 ? state.Rings.In(state.View).Rings : null,
        };

    // The first proposer improves the current rings and the others start from scratch, since neither approach always
    // wins.
    private RingTask Search() => CreateTask(_self) with
    {
        Start = Rank == 0 && !state.Rings.In(state.View).IsHashOrdered ? state.Rings.In(state.View).Rings : null,
        Steps = Math.Min(settings.RingSteps, settings.RingSteps / 100 * _rows.Length),
        Seed = Rng.Mix(
            state.Views.Swarm.Prefix + ((ulong)state.View.Epoch << 16) + ((ulong)NextGeneration << 4) + (ulong)Rank),
    };

    private int BrokenLinksInUse =>
        NextGeneration > 1 ? new LatencyReports(_rows).CountBroken(state.Rings.In(state.View).Installed!.Rings) : 0;

    private bool IsBetter(RingTaskResult result, int divisor)
    {
        int repaired =
            NextGeneration > 1 ? BrokenLinksInUse - new LatencyReports(_rows).CountBroken(result.Proposal.Rings) : 0;
        return repaired > 0 || (repaired == 0 && IsGain(result, divisor));
    }

    private static bool IsGain(RingTaskResult result, int divisor)
    {
        long gain = (long)result.CurrentDiameter - result.Diameter;
        return result.CurrentDiameter == 0 || (gain * divisor >= MinGainMicros
            && gain * 100 * divisor >= (long)result.CurrentDiameter * MinGainPercent);
    }

    // Votes for the best proposal that arrived in time. If that yields no quorum, votes with the majority.
    private void Vote(Instant now, Outbox outbox)
    {
        int expected = Math.Min(Proposers, _committee.Members.Count);
        if (_choiceAt is not { } since || !_ballot.HasChoice
            || (_ballot.EvaluatedCount < expected && now.Since(since) < settings.RepeatMicros)
            || (_tries > 0 && now.Since(_votedAt) < 2 * settings.RepeatMicros))
        {
            return;
        }

        Digest wanted = _tries > 0 ? _ballot.MostVoted(_self, _tries) : _ballot.Best();
        _tries++;
        _votedAt = now;
        if (_ballot.VoteOf(_self, wanted) is { } cast)
        {
            SendToCommittee(new PeerMessage.RingsVoted(cast), outbox);
            return;
        }

        RingVote vote = new(state.View.Epoch, wanted, _self, default);
        outbox.Add(new Effect.Sign(new PeerMessage.RingsVoted(vote), Statement.Of(vote, state.Views.Swarm)));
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

    private void Restart(Instant now, long dueInMicros)
    {
        _dueAt = now.Plus(dueInMicros);
        _ballot = new RingBallot(_committee, state.Views.Swarm);
        _own = null;
        _choiceAt = _chosenAt = null;
        _tries = 0;
    }

    // Reports each member at most once per view, for the operator.
    private void ReportMisbehaviour(MemberKey member, string reason, Outbox outbox)
    {
        if (_reported.Add(member.Agent))
        {
            outbox.Observe(new AgentEvent.OverlayDataRejected(member, reason));
        }
    }

    private void SendToCommittee(PeerMessage message, Outbox outbox)
    {
        foreach (MemberKey member in _committee.Members.Where(member => member != _self))
        {
            outbox.Send(member.Agent, message);
        }
    }
}
