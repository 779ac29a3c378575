using Swarm.Plugins;

namespace Swarm.Agent.Execution.Processes;

/// <summary>A program that runs once for any number of callers, and holds its result or failure for them.</summary>
internal sealed class KeyedProgram(Func<CancellationToken, ValueTask<ProcessResult>> run, TimeProvider time)
{
    private readonly Lock _gate = new();
    private Task? _running;
    private ProcessResult? _result;
    private long _endedAt;

    internal CancellationTokenSource Stop { get; } = new();

    /// <summary>Its result, with its run time and present age; null before its end, and after a failure.</summary>
    internal ProcessResult? Result => _result is null ? null : _result with { Age = time.GetElapsedTime(_endedAt) };

    /// <summary>What its run has thrown. A stop counts as <see cref="ErrorCode.JobLost"/>.</summary>
    internal Exception? Failure { get; private set; }

    /// <summary>Starts it on this thread unless it has started, and waits for its end. Never throws.</summary>
    internal Task RunOnceAsync()
    {
        lock (_gate)
        {
            return _running ??= RunAsync();
        }
    }

    private async Task RunAsync()
    {
        long start = time.GetTimestamp();
        try
        {
            ProcessResult result = await run(Stop.Token);
            _endedAt = time.GetTimestamp();
            _result = result with { RunTime = time.GetElapsedTime(start, _endedAt) };
        }
        catch (Exception failure)
        {
            // Whatever it is, it fails one attempt and not the programs of all others.
            Failure = failure is OperationCanceledException
                ? new SwarmException(ErrorCode.JobLost, "its program was stopped", failure) : failure;
        }
    }
}
