using System.Diagnostics;
using Swarm.Core.Messages;

namespace Swarm.Simulation.Exploring;

/// <summary>
/// A model checker for one slot: explores every message order among four members, of which one may be Byzantine and one
/// may restart. A sent message may arrive at any time, repeatedly, or never.
/// </summary>
internal sealed class Explorer
{
    private readonly ExplorerOptions _options;
    private readonly Committees _committees;
    private readonly Vocabulary _vocabulary;
    private readonly Locals?[] _locals;
    private readonly Moves?[] _moves;
    private readonly (int One, int Other)? _twins;
    private readonly HashSet<ulong> _seen = [];
    private readonly List<Scene> _scenes = [];
    private readonly Verdict _verdict;
    private readonly Settling _settling;
    private readonly Dictionary<string, int[]> _proposals = [];
    private readonly int[] _liarsWords;

    internal Explorer(ExplorerOptions options)
    {
        _options = options;
        _committees = new Committees(options.Mode);
        _twins = options.LastBallot <= 1 && options.Liar is not (2 or 3) ? (2, 3) : null;
        _vocabulary = new Vocabulary(_committees, TwinOf);
        _locals =
        [
            .. Enumerable.Range(0, Committees.Members).Select(rank => rank == options.Liar ? null
                : new Locals(_committees, _vocabulary, rank, options.LastBallot, TwinOf)),
        ];
        _moves = [.. _locals.Select(locals => locals is null ? null : new Moves(locals, _vocabulary))];
        _settling = new Settling(_committees, _vocabulary);
        _verdict = new Verdict(_committees, _vocabulary, _locals, options);
        _liarsWords = options.Liar < 0 ? []
            : [.. _vocabulary.LiarsVotes(options.Liar, options.LastBallot, Batches).Select(word => word.Id)];
    }

    /// <summary>How many states of the whole committee were visited.</summary>
    internal int States => _scenes.Count;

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
        for (int i = 0; i < _scenes.Count; i++)
        {
            if (_verdict.On(_scenes[i]) is { } wrong)
            {
                return [.. Story(i), wrong];
            }

            Depth = _scenes[i].Depth;
            bool isEnough = Depth >= _options.Depth || _scenes.Count >= _options.States
                || watch.Elapsed >= _options.Limit;
            IsComplete &= !isEnough;
            if (!isEnough)
            {
                Expand(i);
            }
        }

        return null;
    }

    private Scene Beginning()
    {
        int[] locals = [.. _locals.Select(locals => locals is null ? -1 : 0)];
        SortedSet<int> said = [.. _liarsWords];
        if (_options.IsAfterDecision)
        {
            DecideUnheard(locals, said);
        }

        return new Scene(-1, 0, locals, WithLiarsProposals(said), -1, [], false);
    }

    // The honest members commit to the first batch, no commit is delivered, and all time out up to the last ballot.
    private void DecideUnheard(int[] locals, SortedSet<int> said)
    {
        int[] honest = [.. Enumerable.Range(0, locals.Length).Where(rank => rank != _options.Liar)];
        List<int> words = [];
        void Take(int rank, int input)
        {
            (locals[rank], int[] answer) = _locals[rank]!.Step(locals[rank], input);
            words.AddRange(answer.Except(words).ToArray());
        }

        Take(honest.Single(rank => _committees.Committee.Proposer(0) == _committees.At(rank)), Replica.Propose);
        for (int i = 0; i < words.Count; i++)
        {
            int word = words[i];
            int[] hearers = [.. honest.Where(rank => !IsCommit(word) && _vocabulary.Words[word].From != rank)];
            Array.ForEach(hearers, rank => Take(rank, word));
        }

        for (int ballot = 1; ballot <= _options.LastBallot; ballot++)
        {
            Array.ForEach(honest, rank => Take(rank, Replica.Timeout));
        }

        said.UnionWith(words);
    }

    private void Expand(int place)
    {
        Scene scene = _scenes[place];
        for (int rank = 0; rank < Committees.Members; rank++)
        {
            if (_moves[rank] is not { } moves)
            {
                continue;
            }

            int[] heard = [.. scene.Said.Where(word => _vocabulary.Words[word].From != rank && !IsCommit(word))];
            foreach (Move move in moves.From(scene.Locals[rank], heard, _options.Restarts && !scene.IsRestarted))
            {
                MovesMade++;
                int[] locals = [.. scene.Locals];
                locals[rank] = move.Next;
                int[] said = WithLiarsProposals([.. scene.Said, .. move.Said]);
                Settle(locals, said);
                bool restarted = scene.IsRestarted || move.Inputs[0] == Replica.Restart;
                Visit(new Scene(place, scene.Depth + 1, locals, said, rank, move.Inputs, restarted));
            }
        }
    }

    // In each of its ballots, the Byzantine member may send any proposal that it can justify.
    private int[] WithLiarsProposals(SortedSet<int> said)
    {
        for (int ballot = 0; _options.Liar >= 0 && ballot <= _options.LastBallot; ballot++)
        {
            if (_committees.Committee.Proposer(ballot) == _committees.At(_options.Liar))
            {
                said.UnionWith(LiarsProposals(ballot, said));
            }
        }

        return [.. said];
    }

    private int[] LiarsProposals(int ballot, SortedSet<int> said)
    {
        Word[] changes =
            [.. said.Select(word => _vocabulary.Words[word]).Where(word => word.Group == $"change {ballot}")];
        string key = $"{ballot}: {string.Join(' ', changes.Select(word => word.Id))}";
        if (!_proposals.TryGetValue(key, out int[]? words))
        {
            _proposals[key] = words =
                [.. _vocabulary.LiarsProposals(_options.Liar, ballot, Batches, changes).Select(word => word.Id)];
        }

        return words;
    }

    private void Settle(int[] locals, int[] said)
    {
        for (int rank = 0; rank < Committees.Members; rank++)
        {
            locals[rank] = _locals[rank] is { } own ? _settling.Settle(own, rank, locals[rank], said) : -1;
        }
    }

    private void Visit(Scene scene)
    {
        if (_seen.Add(Math.Min(HashOf(scene, false), HashOf(scene, true))))
        {
            _scenes.Add(scene);
        }
    }

    private ulong HashOf(Scene scene, bool swaps)
    {
        swaps &= _twins is not null;
        ulong hash = scene.IsRestarted ? 1UL : 0UL;
        for (int rank = 0; rank < Committees.Members; rank++)
        {
            int other = !swaps ? rank : rank == _twins!.Value.One ? _twins.Value.Other
                : rank == _twins.Value.Other ? _twins.Value.One : rank;
            Local? local = _locals[other]?[scene.Locals[other]];
            hash = Hashes.Join(hash, (swaps ? local?.Twin : local?.Hash) ?? 0);
        }

        ulong words = 0;
        foreach (int word in scene.Said)
        {
            words += swaps ? _vocabulary.Words[word].Twin : _vocabulary.Words[word].Hash;
        }

        return Hashes.Join(hash, words);
    }

    private string TwinOf(AgentId agent)
    {
        int rank = _committees.RankOf(agent);
        int other = _twins is not { } twins ? rank
            : rank == twins.One ? twins.Other : rank == twins.Other ? twins.One : rank;
        return _committees.At(other).Agent.Text;
    }

    private bool IsCommit(int word) =>
        _vocabulary.Words[word].Message is PeerMessage.VoteCast { Vote.Phase: VotePhase.Commit };

    private List<string> Story(int place)
    {
        List<string> story = [];
        for (Scene scene = _scenes[place]; scene.Parent >= 0; scene = _scenes[scene.Parent])
        {
            string inputs = string.Join(", ", scene.Inputs.Select(Describe));
            int[] before = _scenes[scene.Parent].Said;
            IEnumerable<string> said = scene.Said.Except(before)
                .Where(word => _vocabulary.Words[word].From == scene.Rank)
                .Select(word => Words.Of(_vocabulary.Words[word].Message));
            story.Add($"member {scene.Rank}: {inputs}; sends: {string.Join("; ", said)}");
        }

        story.Reverse();
        return story;
    }

    private string Describe(int input) => input switch
    {
        Replica.Timeout => "times out",
        Replica.Propose => "proposes",
        Replica.Restart => "is restarted",
        _ => $"receives from {_vocabulary.Words[input].From}: {Words.Of(_vocabulary.Words[input].Message)}",
    };
}

/// <summary>A state of the whole committee, and the move that led to it.</summary>
/// <param name="Parent">The index of the previous state, or -1.</param>
/// <param name="Depth">The number of moves from the start.</param>
/// <param name="Locals">The state of each member; -1 for the Byzantine one.</param>
/// <param name="Said">The ids of all sent messages, sorted.</param>
/// <param name="Rank">The member that moved.</param>
/// <param name="Inputs">The inputs of the move.</param>
/// <param name="IsRestarted">Whether a member was restarted.</param>
internal sealed record Scene(
    int Parent, int Depth, int[] Locals, int[] Said, int Rank, IReadOnlyList<int> Inputs, bool IsRestarted);
