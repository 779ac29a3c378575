using System.Collections;

namespace Swarm.Model;

/// <summary>The hooks of a graph by their target. Targets are in the order of their first hooks.</summary>
internal sealed class HookIndex : IReadOnlyCollection<(int Target, IReadOnlyList<int> Hooks)>
{
    private readonly ForkingList<int> _targets;
    private readonly ForkingMap<int, int[]> _hooks;

    /// <summary>Extends the index of the graph before a generator, if any, and visits only the added hooks.</summary>
    internal HookIndex(HookIndex? known, ILookup<int, int> added)
    {
        _hooks = known?._hooks.Fork() ?? new();
        int[] targets = [.. added.Select(hooks => hooks.Key).Where(target => _hooks[target] is null)];
        _targets = known?._targets.Fork(targets) ?? new(targets);
        foreach (IGrouping<int, int> hooks in added)
        {
            _hooks[hooks.Key] = [.. this[hooks.Key], .. hooks];
        }
    }

    /// <summary>The number of targets.</summary>
    public int Count => _targets.Count;

    /// <summary>The hooks of an activity, or of the campaign for -1.</summary>
    internal IReadOnlyList<int> this[int target] => _hooks[target] ?? [];

    /// <inheritdoc/>
    public IEnumerator<(int Target, IReadOnlyList<int> Hooks)> GetEnumerator() =>
        _targets.Select(target => (target, this[target])).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
