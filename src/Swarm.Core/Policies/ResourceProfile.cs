namespace Swarm.Core.Policies;

/// <summary>The free resources of one agent over time, as a step function that starts now.</summary>
internal sealed class ResourceProfile
{
    private readonly Step[] _initial;
    private readonly Step[] _steps;
    private int _count = 1;

    /// <summary>Creates the profile of an agent's open attempts, with room for a number of further jobs.</summary>
    internal ResourceProfile(PlanAgent agent, int jobs)
    {
        _steps = new Step[1 + agent.Runs.Count + (2 * jobs)];
        _steps[0] = new Step(0, agent.Offered.MilliCores, agent.Offered.MemoryBytes, agent.Offered.Gpus);
        foreach ((Resources needs, long micros) in agent.Runs)
        {
            Take(needs, 0, micros);
        }

        _initial = _steps[.._count];
    }

    /// <summary>The number of steps, which is about the cost of one search.</summary>
    internal int Count => _count;

    /// <summary>Removes all jobs.</summary>
    internal void Reset()
    {
        _initial.CopyTo(_steps, 0);
        _count = _initial.Length;
    }

    /// <summary>The start of the first gap that is large and long enough. The job must fit the idle agent.</summary>
    internal long EarliestStart(Resources needs, long micros)
    {
        (long cores, long memory, long gpus) = (needs.MilliCores, needs.MemoryBytes, needs.Gpus);
        ReadOnlySpan<Step> steps = _steps.AsSpan(0, _count);
        long start = 0;
        for (int i = 0; i < steps.Length - 1 && steps[i].At < start + micros; i++)
        {
            ref readonly Step free = ref steps[i];
            if (free.MilliCores < cores || (memory > 0 && free.MemoryBytes < memory) || (gpus > 0 && free.Gpus < gpus))
            {
                start = steps[i + 1].At;
            }
        }

        return start;
    }

    /// <summary>Deducts a job.</summary>
    internal void Take(Resources needs, long start, long micros)
    {
        int first = Split(start, 0);
        int end = Split(start + micros, first);
        foreach (ref Step step in _steps.AsSpan(first, end - first))
        {
            step.MilliCores -= needs.MilliCores;
            step.MemoryBytes -= needs.MemoryBytes;
            step.Gpus -= needs.Gpus;
        }
    }

    // The index of the step that begins at a time, which is inserted if there is none.
    private int Split(long at, int low)
    {
        for (int high = _count; low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = _steps[middle].At < at ? (middle + 1, high) : (low, middle);
        }

        if (low == _count || _steps[low].At != at)
        {
            Array.Copy(_steps, low - 1, _steps, low, _count++ - low + 1);
            _steps[low].At = at;
        }

        return low;
    }

    private record struct Step(long At, long MilliCores, long MemoryBytes, long Gpus);
}
