using Swarm.Core.Messages;

namespace Swarm.Agent.Loop;

/// <summary>The most recent inputs, for the crash report.</summary>
internal sealed class InputHistory
{
    private const int Size = 256;

    private readonly AgentInput?[] _inputs = new AgentInput?[Size];
    private int _next;

    internal void Add(AgentInput input)
    {
        if (input is AgentInput.Tick or AgentInput.Idle)
        {
            return;
        }

        _inputs[_next] = input;
        _next = (_next + 1) % Size;
    }

    /// <summary>The inputs, oldest first, one per line.</summary>
    public override string ToString() => string.Join(
        '\n', Enumerable.Range(_next, Size).Select(at => _inputs[at % Size]).OfType<AgentInput>());
}
