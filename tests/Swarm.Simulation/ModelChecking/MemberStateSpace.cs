namespace Swarm.Simulation.ModelChecking;

/// <summary>
/// The states of one member, found by replaying input sequences on the production code and compared by their full
/// contents. Transitions are cached.
/// </summary>
internal sealed class MemberStateSpace
{
    private readonly CommitteeFixture _fixture;
    private readonly MessageTable _messages;
    private readonly int _rank;
    private readonly int _lastBallot;
    private readonly StateText _plain = new(agent => agent.Text);
    private readonly StateText _twin;
    private readonly List<ReplicaState> _states = [];
    private readonly Dictionary<string, int> _byText = [];
    private readonly Dictionary<(int State, int Input), (int Next, int[] Said)> _steps = [];

    internal MemberStateSpace(
        CommitteeFixture fixture, MessageTable messages, int rank, int lastBallot, Func<AgentId, string> twin)
    {
        _fixture = fixture;
        _messages = messages;
        _rank = rank;
        _lastBallot = lastBallot;
        _twin = new StateText(twin);
        Find(new ExploredReplica(fixture, rank, lastBallot), []);
    }

    /// <summary>The number of known states; state 0 is the initial one.</summary>
    internal int Count => _states.Count;

    /// <summary>The number of transitions executed.</summary>
    internal int Steps => _steps.Count;

    internal ReplicaState this[int state] => _states[state];

    /// <summary>Returns the next state and the messages sent for an input.</summary>
    internal (int Next, int[] Said) Step(int state, int input)
    {
        if (_steps.TryGetValue((state, input), out (int, int[]) known))
        {
            return known;
        }

        ExploredReplica replica = new(_fixture, _rank, _lastBallot);
        foreach (int earlier in _states[state].Path)
        {
            replica.Take(earlier, _messages.Messages);
        }

        int[] sent =
            [.. replica.Take(input, _messages.Messages).Select(message => _messages.Of(_rank, message).Id).Distinct()];
        return _steps[(state, input)] = (Find(replica, [.. _states[state].Path, input]), sent);
    }

    private int Find(ExploredReplica replica, int[] path)
    {
        string text = replica.Text(_plain);
        if (!_byText.TryGetValue(text, out int state))
        {
            _byText[text] = state = _states.Count;
            ulong twin = Hashes.Of(replica.Text(_twin));
            _states.Add(new ReplicaState(path, Hashes.Of(text), twin, replica.Round?.Decided?.Batch)
            {
                Ballot = replica.Round?.Ballot ?? 0,
                HasProposed = replica.Round?.HasProposed ?? false,
            });
        }

        return state;
    }
}

/// <summary>One state of one member.</summary>
/// <param name="Path">The first input sequence that reached it.</param>
/// <param name="Hash">The hash of its contents.</param>
/// <param name="Twin">The hash with the two symmetric members swapped.</param>
/// <param name="Decided">The decided batch, or null.</param>
internal sealed record ReplicaState(int[] Path, ulong Hash, ulong Twin, Digest? Decided)
{
    /// <summary>The ballot it is in.</summary>
    internal int Ballot { get; init; }

    /// <summary>Whether it has proposed in that ballot.</summary>
    internal bool HasProposed { get; init; }
}
