using Swarm.Plugins;

namespace Swarm.Agent.Execution.Processes;

/// <summary>
/// The programs of one attempt at a keeper or worker, by key. An agent that repeats a key after a restart or a lost
/// connection gets the existing program, so none runs twice. Not thread-safe.
/// </summary>
internal sealed class KeyedPrograms(TimeProvider time)
{
    private readonly Dictionary<string, KeyedProgram> _programs = new(StringComparer.Ordinal);

    internal IReadOnlyDictionary<string, KeyedProgram> All => _programs;

    /// <summary>Returns the program of a key, or else a new one that has not started.</summary>
    /// <param name="key">Empty for a program that is always new, and is not held.</param>
    /// <param name="forgets">The keys that the agent will not repeat.</param>
    /// <param name="run">Runs a new program until it ends or the token stops it.</param>
    internal KeyedProgram GetOrAdd(
        string key, IEnumerable<string> forgets, Func<CancellationToken, ValueTask<ProcessResult>> run)
    {
        foreach (string forgotten in forgets)
        {
            _programs.Remove(forgotten);
        }

        KeyedProgram program = _programs.GetValueOrDefault(key) ?? new KeyedProgram(run, time);
        return key.Length == 0 ? program : _programs[key] = program;
    }
}
