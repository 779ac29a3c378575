namespace Swarm.Agent.Pilots;

/// <summary>A pilot's pending job submission, which the batch system may take a long time to accept.</summary>
internal sealed class Submission : IDisposable
{
    private readonly CancellationTokenSource _givingUp;

    /// <summary>Starts the submission.</summary>
    internal Submission(
        AgentId agent, Func<CancellationToken, ValueTask<string>> submitAsync, CancellationToken cancellationToken)
    {
        _givingUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Agent = agent;
        Job = submitAsync(_givingUp.Token).AsTask();
    }

    /// <summary>The pilot's name.</summary>
    internal AgentId Agent { get; }

    /// <summary>Completes with the job id.</summary>
    internal Task<string> Job { get; }

    /// <inheritdoc/>
    public void Dispose() => _givingUp.Dispose();

    /// <summary>Waits for the submission to finish, up to a timeout.</summary>
    internal async Task EndsWithinAsync(TimeSpan limit, TimeProvider time) =>
        await ((Task)Job).WaitAsync(limit, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Cancels the submission and waits for it to finish.</summary>
    internal async Task GiveUpAsync()
    {
        await _givingUp.CancelAsync();
        await ((Task)Job).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
