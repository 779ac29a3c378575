using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Numbers the programs of a plugin's run, so that a repeated run finds those that were started.</summary>
internal sealed class ProgramKeys(IProcessRunner programs, TimeProvider time) : IProcessRunner
{
    private const int NoElement = -1;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, int> _counts = [];
    private readonly List<string> _recorded = [];
    private bool _hasBegun;
    private bool _wasLate;
    private long _lastEnd = long.MinValue;

    /// <summary>The time since the last program ended, if a result has waited for the agent; otherwise 0.</summary>
    internal long UnnoticedMicros => _wasLate ? (long)time.GetElapsedTime(_lastEnd).TotalMicroseconds : 0;

    public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        ProcessResult result = await programs.RunAsync(_hasBegun ? WithKey(process) : process, cancellationToken);
        long end = time.GetTimestamp() - (long)(result.Age.TotalSeconds * time.TimestampFrequency);
        lock (_gate)
        {
            _lastEnd = Math.Max(_lastEnd, end);
            _wasLate |= result.Age.TotalMilliseconds > 100;
        }

        return result;
    }

    /// <summary>Notes that the result has waited since the last program ended, which is no run time.</summary>
    internal void ExcludeWait() => _wasLate = _lastEnd != long.MinValue;

    /// <summary>Ends the preparation, which an adoption does not repeat.</summary>
    internal void Begin() => _hasBegun = true;

    internal void OnElementRecorded(int element)
    {
        lock (_gate)
        {
            for (_counts.Remove(element, out int count); count > 0; count--)
            {
                _recorded.Add(KeyOf(element, count));
            }
        }
    }

    private static string KeyOf(int element, int number) =>
        element == NoElement ? $"p{number}" : $"e{element}-{number}";

    private ProcessSpec WithKey(ProcessSpec process)
    {
        int element = process.Element ?? NoElement;
        lock (_gate)
        {
            string key = KeyOf(element, _counts[element] = _counts.GetValueOrDefault(element) + 1);
            process = process with { Key = key, Forgets = [.. _recorded] };
            _recorded.Clear();
            return process;
        }
    }
}
