using System.Diagnostics;
using Swarm.Core.Messages;

namespace Swarm.Simulation.ModelChecking;

/// <summary>
/// A model checker for one slot: explores every message order among four members, of which one may be Byzantine and one
/// may restart. A sent message may arrive at any time, repeatedly, or never.
/// </summary>
internal sealed class Explorer
{
    private readonly ExplorerOptions _options;
    private readonly CommitteeFixture _fixture;
    private readonly MessageTable _messages;
    private readonly MemberStateSpace?[] _locals;
    private readonly MoveEnumerator?[] _moves;
    private readonly (int One, int Other)? _twins;
    private readonly HashSet<ulong> _seen = [];
    private readonly List<GlobalState> _states = [];
    private readonly SafetyChecker _safety;
    private readonly ObsoleteMessageReducer _settling;
    private readonly Dictionary<string, int[]> _proposals = [];
    private readonly int[] _byzantineMessages;

    internal Explorer(ExplorerOptions options)
    {
        _options = options;
        _fixture = new CommitteeFixture(options.Mode);
        _twins = options.LastBallot <= 1 && options.ByzantineRank is not (2 or 3) ? (2, 3) : null;
        _messages = new MessageTable(_fixture, TwinOf);
        _locals =
        [
            .. Enumerable.Range(0, CommitteeFixture.Members).Select(rank => rank == options.ByzantineRank ? null
                : new MemberStateSpace(_fixture, _messages, rank, options.LastBallot, TwinOf)),
        ];
        _moves = [.. _locals.Select(locals => locals is null ? null : new MoveEnumerator(locals, _messages))];
        _settling = new ObsoleteMessageReducer(_fixture, _messages);
        _safety = new SafetyChecker(_fixture, _messages, _locals, options);
        _byzantineMessages = options.ByzantineRank < 0 ? []
            : [.. _messages.ByzantineVotes(options.ByzantineRank, options.LastBallot, Batches)
                .Select(message => message.Id)];
    }

    /// <summary>How many states of the whole committee were visited.</summary>
    internal int States => _states.Count;

    /// <summary>How many moves were made.</summary>
    internal long MovesMade { get; private set; }

    /// <summary>The length of the longest trace; all shorter ones were visited.</summary>
    internal int Depth { get; private set; }

    /// <summary>Whether the search ended without reaching the depth, state or time limit.</summary>
    internal bool IsComplete { get; private set; }

    /// <summary>The number of distinct member states.</summary>
    internal int LocalStates => _locals.Sum(locals => locals?.Count ?? 0);

    /// <summary>The number of steps executed on the production code.</summary>
    internal int StepsTaken => _locals.Sum(locals => locals?.Steps ?? 0);

    private int Batches => Math.Min(_options.LastBallot + 1, 3);

    /// <summary>Explores breadth first.</summary>
    /// <returns>A trace that ends in a violation, or null if there is none.</returns>
    internal IReadOnlyList<string>? Run()
    {
        Stopwatch watch = Stopwatch.StartNew();
        Visit(Beginning());
        IsComplete = true;
        for (int i = 0; i < _states.Count; i++)
        {
            if (_safety.Check(_states[i]) is { } violation)
            {
                return [.. TraceTo(i), violation];
            }

            Depth = _states[i].Depth;
            bool isEnough = Depth >= _options.Depth || _states.Count >= _options.States
                || watch.Elapsed >= _options.Limit;
            IsComplete &= !isEnough;
            if (!isEnough)
            {
                Expand(i);
            }
        }

        return null;
    }

    private GlobalState Beginning()
    {
        int[] locals = [.. _locals.Select(locals => locals is null ? -1 : 0)];
        SortedSet<int> sent = [.. _byzantineMessages];
        if (_options.IsAfterDecision)
        {
            DecideUndelivered(locals, sent);
        }

        return new GlobalState(-1, 0, locals, WithByzantineProposals(sent), -1, [], false);
    }

    // The honest members commit to the first batch, no commit is delivered, and all time out up to the last ballot.
    private void DecideUndelivered(int[] locals, SortedSet<int> sent)
    {
        int[] honest = [.. Enumerable.Range(0, locals.Length).Where(rank => rank != _options.ByzantineRank)];
        List<int> messages = [];
        void Take(int rank, int input)
        {
            (locals[rank], int[] answer) = _locals[rank]!.Step(locals[rank], input);
            messages.AddRange(answer.Except(messages).ToArray());
        }

        Take(honest.Single(rank => _fixture.Committee.Proposer(0) == _fixture.At(rank)), ExploredReplica.Propose);
        for (int i = 0; i < messages.Count; i++)
        {
            int message = messages[i];
            int[] receivers = [.. honest.Where(rank => !IsCommit(message) && _messages.Messages[message].From != rank)];
            Array.ForEach(receivers, rank => Take(rank, message));
        }

        for (int ballot = 1; ballot <= _options.LastBallot; ballot++)
        {
            Array.ForEach(honest, rank => Take(rank, ExploredReplica.Timeout));
        }

        sent.UnionWith(messages);
    }

    private void Expand(int place)
    {
        GlobalState state = _states[place];
        for (int rank = 0; rank < CommitteeFixture.Members; rank++)
        {
            if (_moves[rank] is not { } moves)
            {
                continue;
            }

            int[] deliverable =
                [.. state.Sent.Where(message => _messages.Messages[message].From != rank && !IsCommit(message))];
            foreach (Move move in moves.From(state.Locals[rank], deliverable, _options.Restarts && !state.IsRestarted))
            {
                MovesMade++;
                int[] locals = [.. state.Locals];
                locals[rank] = move.Next;
                int[] sent = WithByzantineProposals([.. state.Sent, .. move.Sent]);
                Settle(locals, sent);
                bool restarted = state.IsRestarted || move.Inputs[0] == ExploredReplica.Restart;
                Visit(new GlobalState(place, state.Depth + 1, locals, sent, rank, move.Inputs, restarted));
            }
        }
    }

    // In each of its ballots, the Byzantine member may send any proposal that it can justify.
    private int[] WithByzantineProposals(SortedSet<int> sent)
    {
        for (int ballot = 0; _options.ByzantineRank >= 0 && ballot <= _options.LastBallot; ballot++)
        {
            if (_fixture.Committee.Proposer(ballot) == _fixture.At(_options.ByzantineRank))
            {
                sent.UnionWith(ByzantineProposals(ballot, sent));
            }
        }

        return [.. sent];
    }

    private int[] ByzantineProposals(int ballot, SortedSet<int> sent)
    {
        ExploredMessage[] changes =
            [.. sent.Select(message => _messages.Messages[message])
                .Where(message => message.Group == $"change {ballot}")];
        string key = $"{ballot}: {string.Join(' ', changes.Select(message => message.Id))}";
        if (!_proposals.TryGetValue(key, out int[]? messages))
        {
            _proposals[key] = messages =
                [.. _messages.ByzantineProposals(_options.ByzantineRank, ballot, Batches, changes)
                    .Select(message => message.Id)];
        }

        return messages;
    }

    private void Settle(int[] locals, int[] sent)
    {
        for (int rank = 0; rank < CommitteeFixture.Members; rank++)
        {
            locals[rank] = _locals[rank] is { } own ? _settling.Settle(own, rank, locals[rank], sent) : -1;
        }
    }

    private void Visit(GlobalState state)
    {
        if (_seen.Add(Math.Min(HashOf(state, false), HashOf(state, true))))
        {
            _states.Add(state);
        }
    }

    private ulong HashOf(GlobalState state, bool swaps)
    {
        swaps &= _twins is not null;
        ulong hash = state.IsRestarted ? 1UL : 0UL;
        for (int rank = 0; rank < CommitteeFixture.Members; rank++)
        {
            int other = !swaps ? rank : rank == _twins!.Value.One ? _twins.Value.Other
                : rank == _twins.Value.Other ? _twins.Value.One : rank;
            ReplicaState? local = _locals[other]?[state.Locals[other]];
            hash = Hashes.Join(hash, (swaps ? local?.Twin : local?.Hash) ?? 0);
        }

        ulong messages = 0;
        foreach (int message in state.Sent)
        {
            messages += swaps ? _messages.Messages[message].Twin : _messages.Messages[message].Hash;
        }

        return Hashes.Join(hash, messages);
    }

    private string TwinOf(AgentId agent)
    {
        int rank = _fixture.RankOf(agent);
        int other = _twins is not { } twins ? rank
            : rank == twins.One ? twins.Other : rank == twins.Other ? twins.One : rank;
        return _fixture.At(other).Agent.Text;
    }

    private bool IsCommit(int message) =>
        _messages.Messages[message].Message is PeerMessage.VoteCast { Vote.Phase: VotePhase.Commit };

    private List<string> TraceTo(int place)
    {
        List<string> trace = [];
        for (GlobalState state = _states[place]; state.Parent >= 0; state = _states[state.Parent])
        {
            string inputs = string.Join(", ", state.Inputs.Select(Describe));
            int[] before = _states[state.Parent].Sent;
            IEnumerable<string> sent = state.Sent.Except(before)
                .Where(message => _messages.Messages[message].From == state.Rank)
                .Select(message => TraceFormat.Of(_messages.Messages[message].Message));
            trace.Add($"member {state.Rank}: {inputs}; sends: {string.Join("; ", sent)}");
        }

        trace.Reverse();
        return trace;
    }

    private string Describe(int input) => input switch
    {
        ExploredReplica.Timeout => "times out",
        ExploredReplica.Propose => "proposes",
        ExploredReplica.Restart => "is restarted",
        _ => $"receives from {_messages.Messages[input].From}: {TraceFormat.Of(_messages.Messages[input].Message)}",
    };
}

/// <summary>A state of the whole committee, and the move that led to it.</summary>
/// <param name="Parent">The index of the previous state, or -1.</param>
/// <param name="Depth">The number of moves from the start.</param>
/// <param name="Locals">The state of each member; -1 for the Byzantine one.</param>
/// <param name="Sent">The ids of all sent messages, sorted.</param>
/// <param name="Rank">The member that moved.</param>
/// <param name="Inputs">The inputs of the move.</param>
/// <param name="IsRestarted">Whether a member was restarted.</param>
internal sealed record GlobalState(
    int Parent, int Depth, int[] Locals, int[] Sent, int Rank, IReadOnlyList<int> Inputs, bool IsRestarted);
