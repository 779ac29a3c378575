using Swarm.Core.Messages;

namespace Swarm.Simulation.World;

/// <summary>The programs on one host, which outlive its agent's process until their attempts are closed.</summary>
internal sealed class SimPrograms
{
    private readonly Dictionary<(ActivityId, Attempt), Program> _programs = [];

    /// <summary>How many programs a later process has taken over.</summary>
    internal int Adopted { get; private set; }

    internal Program Start(SimProcess process, RunOrder order) =>
        _programs[(order.Activity, order.Attempt)] = new Program { Process = process };

    /// <summary>Gives an attempt's program to a new process; null if there is none.</summary>
    internal Program? Adopt(SimProcess process, RunOrder order)
    {
        Program? found = _programs.GetValueOrDefault((order.Activity, order.Attempt));
        found?.Process = process;
        Adopted += found is null ? 0 : 1;
        return found;
    }

    internal void Remove(ActivityId activity, Attempt attempt) => _programs.Remove((activity, attempt));

    /// <summary>The host has stopped.</summary>
    internal void Clear() => _programs.Clear();

    /// <summary>One program.</summary>
    internal sealed class Program
    {
        /// <summary>The process that follows it.</summary>
        internal required SimProcess Process { get; set; }

        /// <summary>Null while it runs.</summary>
        internal ActivityOutcome? Outcome { get; set; }
    }
}
