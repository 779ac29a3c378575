using Swarm.Plugins;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// Starts the programs of one attempt, here or on a worker. <see cref="AttemptPrograms"/> describes the members.
/// </summary>
internal interface IAttemptPrograms : IProcessRunner, IAsyncDisposable
{
    ProgramUsage Usage { get; }

    string? StandardInputPath { get; }

    string? Interruption => null;

    bool IsExternal => false;

    bool IsSandboxed => false;

    IEnumerable<KeyValuePair<string, string>> GpuVariables => [];

    ValueTask<PluginOutcome?> EncloseAsync(IReadOnlyList<StagedInput> inputs, CancellationToken cancellationToken);

    (Enclosure? Enclosure, IReadOnlyDictionary<string, string> Environment) EncloseExternal(
        IReadOnlyDictionary<string, string> environment) => (null, environment);

    PluginOutcome Explain(PluginOutcome outcome);

    string TakeWarning();
}
