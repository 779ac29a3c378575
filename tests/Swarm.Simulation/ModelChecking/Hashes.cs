using Swarm.Core.Primitives;

namespace Swarm.Simulation.ModelChecking;

/// <summary>64-bit hashes of strings and their combinations.</summary>
internal static class Hashes
{
    /// <summary>FNV-1a, mixed with the length.</summary>
    internal static ulong Of(string text)
    {
        ulong hash = 14695981039346656037;
        foreach (char c in text)
        {
            hash = (hash ^ c) * 1099511628211;
        }

        return Rng.Mix(hash + (ulong)text.Length);
    }

    /// <summary>Combines two hashes in order.</summary>
    internal static ulong Join(ulong one, ulong other) => Rng.Mix(one * 0x9E3779B97F4A7C15 + other);
}
