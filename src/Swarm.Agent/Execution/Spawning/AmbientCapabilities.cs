using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>
/// Keeps the agent's ambient capabilities from its programs; bubblewrap refuses to start with any. The agent itself
/// needs them again for its broker and for a restart.
/// </summary>
/// <remarks>Capabilities belong to a thread, so both calls must be made on the one that starts the program.</remarks>
internal static class AmbientCapabilities
{
    // PR_CAP_AMBIENT, and two of its operations.
    private const int Option = 47;
    private const nuint Raise = 2;
    private const nuint Lower = 3;

    private static readonly int[] s_held = Read();

    /// <summary>Takes them from this thread.</summary>
    internal static void Suspend() => Change(Lower);

    /// <summary>Gives them back to this thread.</summary>
    internal static void Resume() => Change(Raise);

    private static void Change(nuint operation)
    {
        foreach (int capability in s_held)
        {
            _ = Libc.ProcessControl(Option, operation, (nuint)capability, 0, 0);
        }
    }

    private static int[] Read()
    {
        string? mask = ProcFile.Read("/proc/self/status")?.Split("CapAmb:\t") is [_, var rest] ? rest[..16] : null;
        ulong bits = mask is null ? 0 : ulong.Parse(mask, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return [.. Enumerable.Range(0, 64).Where(bit => ((bits >> bit) & 1) == 1)];
    }
}
